// Builds the API URLs for a search, relative to the URL of the web UI.

import { setPattern, type Search, type Window } from "./search.ts";

export type Route = "query" | "sorted" | "stream" | "histogram" | "fields" | "labels" | "calc" | "patterns" | "why" | "changes";

// The API's largest unit of duration is the hour, so days are converted to hours.
const apiDuration = (window: Window) => window.replace(/\d+d/, (days) => `${24 * parseInt(days)}h`);

// Reading from the bucket is slow and costs money, so the UI's automatic requests search only the local disks.
export const disksOnly = { bucket: "no" };

// `more` adds parameters, or overrides the search's own, such as `from`.
export function ask(route: Route, s: Search, more: Record<string, string> = {}): string {
  const p = new URLSearchParams(route === "stream" ? {} : timesOf(s));
  p.set("q", s.q);
  setPattern(p, s);
  if (route === "query" || route === "sorted" || route === "stream") p.set("format", "json");
  p.set("summary", "true"); // The final summary line proves that the response was not truncated.
  for (const [name, value] of Object.entries(more)) p.set(name, value);
  return `../store/${route}?${p.toString()}`;
}

function timesOf(s: Search): Record<string, string> {
  if (s.window !== "absolute") return { from: apiDuration(s.window), to: "now" };
  return { ...(s.from && { from: s.from }), to: s.to || "now" };
}

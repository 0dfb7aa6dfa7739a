// The URLs of a search in the node's HTTP API, relative to the page.

import { setPattern, type Search, type Window } from "./search.ts";

export type Route = "query" | "stream" | "histogram" | "fields" | "labels" | "calc" | "patterns" | "why" | "changes";

// The node's largest unit of duration is the hour.
const apiDuration: Record<Window, string> = {
  "5m": "5m",
  "15m": "15m",
  "1h": "1h",
  "12h": "12h",
  "1d": "24h",
  "3d": "72h",
  "7d": "168h",
};

// Reading a bucket takes time and money, so what the page asks by itself stays on the disks.
export const disksOnly = { bucket: "no" };

// `more` adds parameters, or overrides the search's own, such as `from`.
export function ask(route: Route, s: Search, more: Record<string, string> = {}): string {
  const p = new URLSearchParams(route === "stream" ? {} : timesOf(s));
  p.set("q", s.q);
  setPattern(p, s);
  if (route === "query" || route === "stream") p.set("format", "json");
  p.set("summary", "true"); // the last line, without which an answer is not whole
  for (const [name, value] of Object.entries(more)) p.set(name, value);
  return `../store/${route}?${p.toString()}`;
}

function timesOf(s: Search): Record<string, string> {
  if (s.window !== "absolute") return { from: apiDuration[s.window], to: "now" };
  return { ...(s.from && { from: s.from }), to: s.to || "now" };
}

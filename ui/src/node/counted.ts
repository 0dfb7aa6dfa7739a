// Requests an aggregate over the lines that match a search, and reports its coverage or the reason why it failed.

import { readRefusal } from "./documents.ts";
import { isObject, part, text } from "./json.ts";
import { readProgress } from "./progress.ts";
import { readCoverage, type Coverage } from "./record.ts";
import type { Notice } from "./said.ts";

export interface Counted<T> {
  state: "counting" | "done" | "refused" | "broken"; // "broken" means that the response is missing or truncated.
  value?: T;
  coverage?: Coverage;
  warning?: string; // Set if the search selects topics that the user may not read.
  why?: Notice; // The reason why the request was rejected.
  status?: number; // The HTTP status of a rejected request.
}

// Runs the request, and calls `show` with each intermediate result.
export async function askCounted<T>(
  url: string,
  read: (answer: unknown) => T | undefined,
  stale: AbortSignal,
  show: (interim: Counted<T>) => void = () => {},
): Promise<Counted<T>> {
  let known: Counted<T> = { state: "counting" };
  const received = (answer: unknown, headers: Headers) => {
    const warning = headers.get("X-Oklog-Warning");
    const error = text(answer, "error"); // The node may report an error after it has sent the headers.
    const summary = [part(answer, "answer"), part(answer, "coverage"), text(answer, "coverage") && answer].find(isObject);
    if (error) known = { state: "refused", why: { text: error } };
    else show((known = { state: "counting", value: read(answer), coverage: summary && readCoverage(summary), ...(warning && { warning }) }));
  };
  const refused = (response: Response, body: string) =>
    (known = { state: "refused", why: readRefusal(response, body), status: response.status });
  const end = await readProgress(url, stale, received, refused);
  if (known.state === "refused") return known;
  return { ...known, state: end === "whole" && known.value !== undefined ? "done" : "broken" };
}

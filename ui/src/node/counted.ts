// An answer that a node counts or calculates over the lines of a search, with what it covers or why it failed.

import { readRefusal } from "./documents.ts";
import { isObject, part, text } from "./json.ts";
import { readProgress } from "./progress.ts";
import { readCoverage, type Coverage } from "./record.ts";
import type { Notice } from "./said.ts";

export interface Counted<T> {
  state: "counting" | "done" | "refused" | "broken"; // broken: no answer, or only a part of it
  value?: T;
  coverage?: Coverage;
  why?: Notice; // it was refused
  status?: number; // of the refusal
}

// `show` gets the intermediate results.
export async function askCounted<T>(
  url: string,
  read: (answer: unknown) => T | undefined,
  stale: AbortSignal,
  show: (interim: Counted<T>) => void = () => {},
): Promise<Counted<T>> {
  let known: Counted<T> = { state: "counting" };
  const received = (answer: unknown) => {
    const error = text(answer, "error"); // a refusal after the head was sent
    const summary = [part(answer, "answer"), part(answer, "coverage"), text(answer, "coverage") && answer].find(isObject);
    if (error) known = { state: "refused", why: { text: error } };
    else show((known = { state: "counting", value: read(answer), coverage: summary && readCoverage(summary) }));
  };
  const refused = (response: Response, body: string) =>
    (known = { state: "refused", why: readRefusal(response, body), status: response.status });
  const end = await readProgress(url, stale, received, refused);
  if (known.state === "refused") return known;
  return { ...known, state: end === "whole" && known.value !== undefined ? "done" : "broken" };
}

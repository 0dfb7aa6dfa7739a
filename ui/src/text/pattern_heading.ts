// Finds the part of a pattern that stands for the heading of its lines, such as "<*> ERROR <*> TraceID: <*>".

import { headingOf } from "./heading.ts";

// Returns the offset at which the pattern's message begins, or 0 if the pattern has no heading or nothing else.
export function patternHeadingEnd(pattern: string, example: string): number {
  const words = example.slice(0, headingOf(example.split("\n")[0]!).end).match(/\S+/g) ?? [];
  let [next, end] = [0, 0];
  for (const { 0: word, index } of pattern.matchAll(/\S+\s*/g)) {
    // A variable may stand for several words, such as a date and a time, so words of the example can be skipped.
    const literals = word.trim().split("<*>");
    const at = words.findIndex((one, i) => i >= next && (literals.length > 1 ? literals.every((part) => one.includes(part)) : one === literals[0]));
    if (at < 0) return end;
    [next, end] = [at + 1, index + word.length];
  }
  return 0;
}

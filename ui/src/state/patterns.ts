// Loads the patterns of a search, and filters the search by pattern.

import { askCounted } from "../node/counted.ts";
import { readPatterns, type Pattern, type Patterns, type Since } from "../node/patterns.ts";
import { ask } from "../search/ask.ts";
import { onlyPattern, withoutPattern } from "../search/pattern_condition.ts";
import { fixed, windowMs, type Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { typedTime } from "../search/typed_time.ts";
import type { Counter } from "./counted.ts";
import { change, draft, results } from "./page.ts";
import { rememberPattern } from "./pattern_names.ts";

export const periods = ["1h", "1d", "7d"] as const; // The periods that the "new since" menu offers.
const patternsMax = 200;

const periodOf = (since: string) => periods.find((p) => p === since);

export const isDebug = ({ level }: Pattern): boolean => level === "debug" || level === "trace";
export const isError = ({ level }: Pattern): boolean => level === "error" || level === "fatal";

export const countPatterns: Counter<Patterns> = (s, range, stale, show) => {
  const read = (answer: unknown) => {
    const found = readPatterns(answer);
    return found && s.view.rank === "weight" ? { ...found, shown: errorsBeforeDebug(found.shown) } : found;
  };
  return askCounted(patternsUrl(s, range), read, stale, show);
};

// The node ranks a debug pattern first if it has risen steeply enough, but it is never more notable than an error.
function errorsBeforeDebug(all: readonly Pattern[]): Pattern[] {
  const top = all.slice(0, all.map(isError).lastIndexOf(true) + 1);
  return [...top.filter((p) => !isDebug(p)), ...top.filter(isDebug), ...all.slice(top.length)];
}

// With "new since", the node counts from that time and does not accept `from`. A period such as "1h" is measured back
// from the end of the range.
export function patternsUrl(s: Search, range: Range): string {
  const { rank, since } = s.view;
  const url = ask("patterns", s, { ...fixed(s, range), sort: rank, limit: String(patternsMax), progress: "1" });
  if (!since) return url;
  const [route, query] = url.split("?");
  const p = new URLSearchParams(query);
  const period = periodOf(since);
  p.delete("from");
  p.set("new_since", period && !Number.isNaN(range.to) ? new Date(range.to - windowMs(period)).toISOString() : since);
  return `${route}?${p.toString()}`;
}

// Converts the "new since" text to the API's syntax. "1.4.2" is treated as a version, although it could be a date.
export function typedSince(text: string, now = Date.now()): string {
  const typed = text.trim();
  if (periodOf(typed)) return typed;
  return /^v?\d{1,3}(\.\d{1,3})+([-+].*)?$/.test(typed) ? `version=${typed}` : typedTime(typed, false, now);
}

// Choosing a period also sets the search's time range, so that the histogram and the patterns cover the same lines.
export function showNewSince(since: string): void {
  const { view, window } = draft.value;
  const period = window !== "absolute" && periodOf(since);
  change({ view: { ...view, since }, ...(period && { window: period }) });
}

// Shows a pattern's lines. If a new pattern has lines before the time range, the range is extended to include them.
export function showLinesOf(pattern: Pattern, since: Since | undefined): void {
  rememberPattern(pattern.id, pattern.text);
  const { conditions, view, window, to } = draft.value;
  const earlier = since && pattern.first < (results.value.range.value?.from ?? NaN);
  change({
    conditions: onlyPattern(conditions, pattern.id),
    view: { ...view, tab: "lines" },
    ...(earlier && { window: "absolute", from: new Date(since.time).toISOString(), to: window === "absolute" ? to : "" }),
  });
}

export function leaveOut(pattern: Pattern): void {
  rememberPattern(pattern.id, pattern.text);
  change({ conditions: withoutPattern(draft.value.conditions, pattern.id) });
}

// The patterns of a search, and narrowing it by them.

import { askCounted } from "../node/counted.ts";
import { readHistogram, sum } from "../node/histogram.ts";
import { readPatterns, type Pattern, type Patterns, type Since } from "../node/patterns.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { onlyPattern, withoutPattern } from "../search/pattern_condition.ts";
import { fixed, windowMs, type Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { typedTime } from "../search/typed_time.ts";
import type { Counter } from "./counted.ts";
import { change, draft, results } from "./page.ts";
import { rememberPattern } from "./pattern_names.ts";

export const periods = ["1h", "1d", "7d"] as const; // that "new since" offers
const patternsMax = 200;
const newVersionLines = 5; // at least

const periodOf = (since: string) => periods.find((p) => p === since);

export const countPatterns: Counter<Patterns> = (s, range, stale, show) =>
  askCounted(patternsUrl(s, range), readPatterns, stale, show);

// With "new since" a node counts from that time on, and accepts no other beginning. A period ends where the range does.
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

export const countVersions: Counter<string[]> = (s, range, stale) =>
  askCounted(ask("histogram", s, { ...fixed(s, range), ...disksOnly, by: "version", limit: String(patternsMax) }), newestVersions, stale);

// The one that appeared last comes first. One that logs only now and then may have been there before, and counts as old.
function newestVersions(answer: unknown): string[] {
  const appeared = (counts: readonly number[]) => {
    const first = counts.findIndex((n) => n > 0);
    const expectedBefore = (sum(counts) * first) / (counts.length - first);
    return Math.min(sum(counts), expectedBefore) >= newVersionLines ? first : 0;
  };
  const versions = Object.entries(readHistogram(answer)?.levels ?? {}).filter(([version]) => version);
  return versions.sort(([, a], [, b]) => appeared(b) - appeared(a)).map(([version]) => version);
}

// What was typed as "new since", in a node's syntax. "1.4.2" is a version, although it could be a date.
export function typedSince(text: string, now = Date.now()): string {
  const typed = text.trim();
  if (periodOf(typed)) return typed;
  return /^v?\d{1,3}(\.\d{1,3})+([-+].*)?$/.test(typed) ? `version=${typed}` : typedTime(typed, false, now);
}

// A period also becomes the time that is searched, so that the bars show the same lines as the patterns.
export function showNewSince(since: string): void {
  const { view, window } = draft.value;
  const period = window !== "absolute" && periodOf(since);
  change({ view: { ...view, since }, ...(period && { window: period }) });
}

// The lines of a new pattern may be older than the time that is searched, which then grows to include them.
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

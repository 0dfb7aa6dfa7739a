// Loads the contents of a dashboard, and refreshes them periodically while the tab is visible.

import { useEffect, useState } from "preact/hooks";
import { collectInto, readAnswer } from "../node/answer.ts";
import { missingAccess } from "../node/ask.ts";
import { askCounted, type Counted } from "../node/counted.ts";
import { readDocument } from "../node/documents.ts";
import { readHistogram, type Histogram } from "../node/histogram.ts";
import { withLevel, type Coverage, type LogRecord } from "../node/record.ts";
import type { Saved } from "../node/saved.ts";
import { ask } from "../search/ask.ts";
import { fixed, rangeAt } from "../search/range.ts";
import { toAddress, type Search } from "../search/search.ts";
import { everySpan } from "../search/spans.ts";
import { changes } from "./changes.ts";
import type { Counter } from "./counted.ts";
import { restAfter, spansMax } from "./recount.ts";
import { countShadow, type Shadow } from "./shadow.ts";
import { poll } from "./visibility.ts";

const refreshMs = 15_000; // The minimum interval between refreshes.
const patienceMs = 120_000; // The timeout for loading one tile.
const pauseMaxMs = 300_000;
const linesMax = 12;

export interface Refreshed<T> extends Counted<T> {
  asOf?: number; // If the last refresh failed, the time (in ms) at which the stale value was loaded.
}

// If the node does not respond, `failed` is true and the previously loaded dashboard is kept.
export function useBoard(name: string): { board?: Saved | "missing"; failed?: boolean } {
  const [known, setKnown] = useState<ReturnType<typeof useBoard>>({});
  const load = async (stale: AbortSignal) => {
    const board = await readDocument("board", name, stale);
    if (!stale.aborted) setKnown((last) => ({ board: board ?? last.board, failed: !board && !missingAccess.value }));
  };
  useEffect(() => poll({ ask: load, pauseMs: () => refreshMs, restartOn: () => [changes.value, missingAccess.value] }), [name]);
  return known;
}

export function useRefreshed<T>(search: Search, counter: Counter<T>): Refreshed<T> {
  const [known, setKnown] = useState<Refreshed<T>>({ state: "counting" });
  useEffect(() => {
    let good: { value?: T; asOf: number } | undefined;
    let pauseMs = refreshMs;
    const load = async (stale: AbortSignal) => {
      const begun = Date.now();
      const counted = await counter(search, rangeAt(search, begun), AbortSignal.any([stale, AbortSignal.timeout(patienceMs)]));
      if (stale.aborted) return;
      if (counted.state === "done") good = { value: counted.value, asOf: begun };
      pauseMs = counted.state === "done" ? Math.min(pauseMaxMs, restAfter(begun, refreshMs)) : refreshMs;
      setKnown(counted.state === "done" ? counted : { ...counted, ...good });
    };
    return poll({ ask: load, pauseMs: () => pauseMs, restartOn: () => missingAccess.value });
  }, [toAddress(search)]);
  return known;
}

export const countBars: Counter<{ bars: Histogram; shadow: Counted<Shadow> }> = async (s, range, stale) => {
  const spans = Number.isNaN(range.from + range.to) ? {} : everySpan(range, spansMax());
  const bars = await askCounted(ask("histogram", s, { ...fixed(s, range), ...spans, by: "level" }), readHistogram, stale);
  return { ...bars, value: bars.value && { bars: bars.value, shadow: await countShadow(s, range, stale) } };
};

// Loads the most recent matching lines, newest first.
export const newestLines: Counter<LogRecord[]> = (s, range, stale) =>
  loadLines(ask("query", s, { ...fixed(s, range), ...withLevel, order: "desc", limit: String(linesMax) }), stale);

// Loads the first lines of a sorted search, or the newest lines of any other search.
export const firstLines: Counter<LogRecord[]> = (s, range, stale) => {
  if (!s.view.sort) return newestLines(s, range, stale);
  return loadLines(ask("sorted", s, { ...fixed(s, range), ...withLevel, sort: s.view.sort, limit: String(linesMax) }), stale);
};

export async function loadLines(url: string, stale: AbortSignal): Promise<Counted<LogRecord[]>> {
  const value: LogRecord[] = [];
  let coverage: Coverage | undefined;
  let warning: string | undefined;
  const end = await readAnswer(url, stale, { ...collectInto(value), begin: (head) => (warning = head.warning), coverage: (c) => (coverage = c) });
  if (end.kind === "refused") return { state: "refused", why: end.cause ?? { text: end.reason || `HTTP ${end.status}` } };
  return end.kind === "done" ? { state: "done", value, coverage, ...(warning && { warning }) } : { state: "broken" };
}

// Loads the histogram of a search. The node computes the histogram while the newest lines are already on screen.

import { signal, type ReadonlySignal } from "@preact/signals";
import { readHistogram, type Histogram } from "../node/histogram.ts";
import { part } from "../node/json.ts";
import { readProgress } from "../node/progress.ts";
import { ask } from "../search/ask.ts";
import { fixed, type Range } from "../search/range.ts";
import { everySpan } from "../search/spans.ts";
import { keepCounting, spansMax } from "./recount.ts";
import type { Results } from "./results.ts";
import { settings } from "./settings.ts";

const shown = signal<Histogram | undefined>(undefined);
export const histogram: ReadonlySignal<Histogram | undefined> = shown;
const unfinished = signal(false);
export const cutOff: ReadonlySignal<boolean> = unfinished; // True if the node counted only some of the lines.

let counting = new AbortController();

export function countOverTime(of: Results): void {
  counting.abort();
  counting = new AbortController();
  shown.value = undefined;
  unfinished.value = false;
  const over = counting.signal;
  void keepCounting(of, over, (range) => count(of, range, over));
}

async function count(of: Results, range: Range, over: AbortSignal): Promise<void> {
  const known = Number.isNaN(range.from + range.to) ? {} : everySpan(range, spansMax());
  const first = shown.value === undefined;
  const url = ask("histogram", of.search, {
    ...fixed(of.search, range),
    ...known,
    ...(settings.value.bars && { by: "level", progress: "1" }),
  });
  const end = await readProgress(url, over, (answer) => {
    const read = readHistogram(answer);
    const explain = part(part(answer, "answer"), "explain");
    if (explain) of.explain("histogram", explain);
    // The existing histogram stays on screen until the next one is complete.
    if (!over.aborted && read && (first || read.total !== undefined)) shown.value = read;
  });
  // If there is no histogram at all, the search itself reports the error.
  if (!over.aborted) unfinished.value = shown.value !== undefined && (end === "broken" || shown.value.total === undefined);
}

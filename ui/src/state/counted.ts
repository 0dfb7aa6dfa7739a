// Lets a component load aggregates for the current search, in addition to the matching lines.

import type { Counted } from "../node/counted.ts";
import type { Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { useLoaded } from "./loaded.ts";
import { keepCounting } from "./recount.ts";
import type { Results } from "./results.ts";

// Tabs and dashboard tiles share the same counters. `show` receives intermediate results.
export type Counter<T> = (s: Search, range: Range, stale: AbortSignal, show?: (interim: Counted<T>) => void) => Promise<Counted<T>>;

// Does nothing if `counter` is undefined. In a live view, each result remains until the next one is complete.
export function useCounted<T>(of: Results, counter: Counter<T> | undefined, deps: unknown[] = []): Counted<T> {
  const load = async (stale: AbortSignal, show: (interim: { of: Results; counted: Counted<T> }) => void) => {
    let counted: Counted<T> = { state: "counting" };
    show({ of, counted });
    if (!counter) return { of, counted };
    await keepCounting(of, stale, async (range) => {
      const interim = counted.value === undefined ? (part: Counted<T>) => show({ of, counted: part }) : undefined;
      counted = await counter(of.search, range, stale, interim);
      show({ of, counted });
    });
    return { of, counted };
  };
  const loaded = useLoaded(load, [of, counter === undefined, ...deps]);
  if (loaded?.of === of && of.range.value) return loaded.counted;
  // If the search failed or was stopped before its range was known, the search itself reports the reason.
  return { state: of.isAborted ? "refused" : "counting" };
}

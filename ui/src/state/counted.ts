// What a component counts over the lines of the search that is shown, beside the lines themselves.

import type { Counted } from "../node/counted.ts";
import type { Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { useLoaded } from "./loaded.ts";
import { keepCounting } from "./recount.ts";
import type { Results } from "./results.ts";

// Tabs and the tiles of boards use the same counters. `show` gets intermediate results.
export type Counter<T> = (s: Search, range: Range, stale: AbortSignal, show?: (interim: Counted<T>) => void) => Promise<Counted<T>>;

// Without `counter` nothing is counted. In a live view a result stays until the next one is complete.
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
  // Without a range the search itself has failed or was stopped, and says why.
  return { state: ["failed", "stopped"].includes(of.phase.value) ? "refused" : "counting" };
}

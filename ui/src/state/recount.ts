// When something is counted over the lines of a search: once its time range is known, and repeatedly while it is live.

import { sleep, until } from "../base/wait.ts";
import type { Range } from "../search/range.ts";
import type { Results } from "./results.ts";
import { narrow } from "./settings.ts";

const liveMs = 5000; // between counts of a live view, at least
const restShare = 10; // the pause is this many times the duration of a count, to spare the node

export const spansMax = (): number => (narrow.peek() ? 60 : 100);

export const restAfter = (begun: number, leastMs: number): number => Math.max(leastMs, restShare * (Date.now() - begun));

// The lines come first: a browser opens few connections, and a node has few cores.
export async function keepCounting(of: Results, over: AbortSignal, count: (range: Range) => Promise<void>): Promise<void> {
  await until(() => of.range.value !== undefined, over);
  if (!over.aborted) await count(of.range.value!);
  while (of.search.live && !over.aborted) {
    await until(() => of.phase.value === "live", over);
    const begun = Date.now();
    if (!document.hidden && !over.aborted) await count(upToNow(of));
    await sleep(restAfter(begun, liveMs), over);
  }
}

function upToNow({ search, range }: Results): Range {
  const { from, to } = range.value!;
  const now = Date.now();
  return { from: search.window === "absolute" ? from : from + now - to, to: now };
}

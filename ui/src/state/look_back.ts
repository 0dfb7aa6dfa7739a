// When a search finds nothing in its time range: looks for the newest matches before that range. It goes on into a
// bucket only when it is asked to.

import { signal } from "@preact/signals";
import { collectInto, readAnswer, textBytes, type Sink } from "../node/answer.ts";
import type { Coverage, LogRecord } from "../node/record.ts";
import { ask, disksOnly } from "../search/ask.ts";
import type { Search } from "../search/search.ts";

// `reached` (ms): from then on, nothing matches.
export type Looked =
  | { state: "looking"; reached: number }
  | { state: "found"; lines: readonly LogRecord[] } // the newest last
  | { state: "none" }
  | { state: "bucket"; reached: number } // the disks end there
  | { state: "paused"; reached: number; restBytes?: number }; // out of time, interrupted, or the node failed

const hourMs = 3_600_000;
// In steps, so that it is known how far an interrupted search has come.
const stepsMs = [6, 24, 3 * 24, 7 * 24, 30 * 24, Infinity].map((hours) => hours * hourMs);
const linesMax = 5;
export const unaskedMs = 1000; // how long the page looks by itself

export class LookBack {
  readonly looked = signal<Looked>({ state: "none" });
  private running = new AbortController();
  private reached: number;
  private inBucket = false;

  // `from` (ms): the start of the range that had no matches. `closed`: another search has replaced this one.
  constructor(
    private readonly search: Search,
    private readonly from: number,
    private readonly closed: AbortSignal,
    private readonly node = { read: readAnswer, textBytes },
  ) {
    this.reached = from;
    closed.addEventListener("abort", () => this.pause());
  }

  pause(): void {
    this.running.abort();
  }

  // Continues from where it was, until `patienceMs` are over if they are given.
  async run(patienceMs?: number): Promise<void> {
    this.running = new AbortController();
    this.inBucket ||= this.looked.value.state === "bucket";
    const timer = patienceMs === undefined ? undefined : setTimeout(() => this.pause(), patienceMs);
    const looked = await this.steps(this.running.signal);
    clearTimeout(timer);
    this.looked.value = looked;
    if (looked.state !== "paused" || this.closed.aborted) return;
    const restBytes = await this.node.textBytes(this.address(0), this.closed);
    if (this.looked.value === looked) this.looked.value = { ...looked, restBytes };
  }

  private async steps(stopped: AbortSignal): Promise<Looked> {
    for (const start of stepsMs.map((back) => Math.max(0, this.from - back))) {
      if (start >= this.reached) continue;
      this.looked.value = { state: "looking", reached: this.reached };
      const lines: LogRecord[] = [];
      let covered: Coverage | undefined;
      const sink: Sink = { ...collectInto(lines), coverage: (c) => (covered = c) };
      const outcome = await this.node.read(this.address(start), stopped, sink);
      if (lines.length > 0) return { state: "found", lines: lines.reverse() };
      if (outcome.kind !== "done" || covered?.state === "partial") return { state: "paused", reached: this.reached };
      if (!this.inBucket && covered?.onDisksSince !== undefined) {
        this.reached = Math.min(this.reached, covered.onDisksSince);
        return { state: "bucket", reached: this.reached };
      }
      this.reached = start;
    }
    return { state: "none" };
  }

  private address(start: number): string {
    const [from, to] = [new Date(start).toISOString(), new Date(this.reached - 1).toISOString()];
    return ask("query", this.search, { from, to, order: "desc", limit: String(linesMax), ...(!this.inBucket && disksOnly) });
  }
}

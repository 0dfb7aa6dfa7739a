// Holds the first lines of a result that the nodes have sorted by a field. A sorted result has no cursor, so loading
// more lines repeats the query for the same time range with a higher limit.

import { signal } from "@preact/signals";
import { collectInto, type Outcome } from "../node/answer.ts";
import { withLevel, type LogRecord, type SortSummary } from "../node/record.ts";
import { ask } from "../search/ask.ts";
import { fixed } from "../search/range.ts";
import { sortedLinesMax } from "../search/sort.ts";
import type { Line } from "./lines.ts";
import { sayLate } from "./notices.ts";
import { Results } from "./results.ts";

const limits = [150, 1000, 3000];

// The "newer" end stands for the bottom of the list.
export class SortedResults extends Results {
  override readonly following = signal(false);
  readonly summary = signal<SortSummary | undefined>(undefined);
  private sortedLines: readonly Line[] = [];

  override get listed(): readonly Line[] {
    return this.sortedLines;
  }
  override get matches(): number | undefined {
    return this.summary.value?.matches;
  }
  override follow(): void {}

  // A link may point to a line that the sender reached with "Load more".
  protected override async open(): Promise<Outcome> {
    const { line } = this.search;
    for (;;) {
      const outcome = await this.page();
      const hasMore = !this.closed && this.ends.newer.value === "open" && this.sortedLines.length < sortedLinesMax;
      if (!line || !hasMore || this.sortedLines.some((l) => l.ulid === line)) return outcome;
    }
  }

  protected override async page(): Promise<Outcome> {
    const end = this.ends.newer;
    const load = (this.loads.newer = new AbortController());
    end.value = "loading";
    const limit = limits.find((n) => n > this.sortedLines.length) ?? sortedLinesMax;
    const params = { ...withLevel, ...fixed(this.search, this.range.value), sort: this.search.view.sort, limit: String(limit) };
    const received: LogRecord[] = [];
    const outcome = await this.read(ask("sorted", this.search, params), load.signal, {
      ...collectInto(received),
      begin: (head) => this.begun(head),
      late: () => this.closed || sayLate(),
      malformed: (n) => this.malformed(n),
      coverage: (c) => {
        this.explain("lines", c.explain);
        this.coverage(c);
        this.summary.value = c.sorted;
      },
    });
    const isDone = outcome.kind === "done";
    if (isDone || received.length > this.sortedLines.length) this.sortedLines = this.lines.replace(received);
    end.value = !isDone ? "cut" : received.length === limit && limit < (this.summary.value?.lines ?? 0) ? "open" : "end";
    this.version.value++;
    return outcome;
  }
}

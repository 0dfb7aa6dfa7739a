// Loads the lines that have the same source as a given line. A source is defined as in `oklog query -C` (see
// context_source() in src/store/scan/neighbours.cc), but the lines may be much further apart in time.

import type { Outcome } from "../node/answer.ts";
import type { LogRecord } from "../node/record.ts";
import { fieldIs, topicIs, type Condition } from "../search/condition.ts";
import type { Search } from "../search/search.ts";
import { Results, type Side, type Start } from "./results.ts";

const conditionsMax = 24; // A node accepts 32 conditions, and the user may add some to a link's.
const requestRowsMax = 1000; // A request for more lines than this is the last attempt to fill a page.

// The labels of an OpenTelemetry logger are left out, because all loggers of a process are one source.
function sourceLabels({ labels = [] }: LogRecord): [string, string][] {
  const scopeAttributes = new Map(labels).get("otel.scope.attributes")?.split(",");
  return labels.filter(([name]) => !name.startsWith("otel.scope.") && !scopeAttributes?.includes(name));
}

// If the labels name only a machine, its programs are told apart by their connection, which is part of the ULID.
function sourceKey(line: LogRecord): string {
  const labels = sourceLabels(line);
  const isLogger = new Map(line.labels).has("otel.scope.name");
  const isMachine = !isLogger && labels.every(([name]) => ["host", "sender", "tenant"].includes(name));
  return JSON.stringify([line.topic, isLogger, isMachine ? line.ulid.slice(10, 18) : labels]);
}

// These conditions also match other connections and sources with additional labels, which conditions cannot exclude.
export function sourceConditions(line: LogRecord): Condition[] {
  const labels = sourceLabels(line).filter(([name]) => !name.startsWith("oklog."));
  return [topicIs(line.topic), ...labels.flatMap(([name, value]) => fieldIs(`label.${name}`, value) ?? [])].slice(0, conditionsMax);
}

export class SourceResults extends Results {
  private readonly examinedTo: Record<Side, string>; // The ULID at which the next request on each side starts.
  private readonly missing = { older: 0, newer: 0 }; // This is negative if a response had more lines than the page needs.

  constructor(
    private readonly line: LogRecord,
    search: Search,
    start: Start,
  ) {
    super(search, start);
    this.examinedTo = { older: line.ulid, newer: line.ulid };
  }

  // Makes ever larger requests while the lines of other sources leave the page incomplete.
  protected override async page(side: Side, rows: number): Promise<Outcome> {
    const end = this.ends[side];
    this.missing[side] = rows;
    for (let size = rows; ; size *= 5) {
      const outcome = await super.page(side, size);
      if (this.missing[side] < 0) end.value = "open";
      if (end.value !== "open" || this.missing[side] <= 0 || size > requestRowsMax) return outcome;
    }
  }

  protected override edge(side: Side): string {
    return this.examinedTo[side];
  }

  protected override add(batch: readonly LogRecord[]): number {
    const source = sourceKey(this.line);
    return super.add(batch.filter((record) => {
      const side = record.ulid < this.line.ulid ? "older" : "newer";
      const isOwn = sourceKey(record) === source;
      if (record.ulid === this.line.ulid || record.ulid === this.examinedTo[side]) return isOwn;
      if (isOwn) this.missing[side]--;
      if (this.missing[side] < 0) return false;
      this.examinedTo[side] = record.ulid;
      return isOwn;
    }));
  }
}

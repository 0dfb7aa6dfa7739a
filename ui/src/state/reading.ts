// Tracks which line is open, which line has the keyboard cursor, and where the list has been asked to scroll.

import { signal } from "@preact/signals";
import { fieldIs, type Condition } from "../search/condition.ts";
import { emptySearch, type Scope, type Search } from "../search/search.ts";
import { knownValue } from "./line_values.ts";
import type { Line } from "./lines.ts";
import { Results, type Side } from "./results.ts";
import { sourceConditions, SourceResults } from "./source_results.ts";

const dayMs = 86_400_000;
const aroundRows = { first: 20, next: 10 }; // Load ten lines on each side.

// Asks the list to show one of its ends, or to show a line `top` pixels below its top edge (by default, in the centre).
export type ScrollRequest = { side: Side; line?: undefined } | { side?: undefined; line: Line; top?: number };

export class Reading {
  readonly opened = signal<Line | undefined>(undefined); // The line whose details are shown. It may be a surrounding line.
  readonly around = signal<ReadonlyMap<number, Around>>(new Map());
  readonly active = signal<number | undefined>(undefined);
  readonly request = signal<ScrollRequest | undefined>(undefined); // The list clears the request once it is fulfilled.

  // Finds a loaded line among the matches and their surrounding lines.
  find(key: number, matches: Results): Line | undefined {
    const lists = [matches, ...[...this.around.value.values()].map((a) => a.results)];
    return lists.flatMap((list) => list.lines.all.find((l) => l.key === key) ?? [])[0];
  }

  // Shows or hides the lines around a line.
  look(line: Line, what: Scope | "nothing"): void {
    const next = new Map(this.around.value);
    next.get(line.key)?.results.close();
    next.delete(line.key);
    if (what !== "nothing") next.set(line.key, new Around(line, what));
    this.around.value = next;
    if (what !== "nothing") this.request.value = { line };
    if (this.opened.value && this.active.value === line.key) this.opened.value = line;
  }
}

export class Around {
  readonly results: Results;

  constructor(
    readonly line: Line,
    readonly scope: Scope,
  ) {
    const [search, start] = [searchAround(line, scope), { at: line.ulid, rows: aroundRows }];
    this.results = scope === "source" ? new SourceResults(line, search, start) : new Results(search, start);
    void this.results.run();
  }

  on(side: Side): Line[] {
    return this.results.lines.all.filter((l) => (side === "older" ? l.ulid < this.line.ulid : l.ulid > this.line.ulid));
  }

  // Returns true if any of the surrounding lines differs from the line in this label.
  hasSeveral(label: string): boolean {
    return this.results.lines.all.some((l) => knownValue(l, label) !== knownValue(this.line, label));
  }
}

export function searchAround(line: Line, scope: Scope): Search {
  return {
    ...emptySearch,
    conditions: conditionsFor(line, scope),
    window: "absolute",
    from: new Date(line.time - dayMs).toISOString(),
    to: new Date(line.time + dayMs).toISOString(),
  };
}

function conditionsFor(line: Line, scope: Scope): Condition[] {
  if (scope === "source") return sourceConditions(line);
  const host = scope === "host" ? new Map(line.labels).get("host") : undefined;
  return host === undefined ? [] : [fieldIs("host", host)!];
}

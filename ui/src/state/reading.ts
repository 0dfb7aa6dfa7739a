// Tracks which line is open and which line has the keyboard cursor.

import { signal } from "@preact/signals";
import { topicIs, fieldIs, type Condition } from "../search/condition.ts";
import { emptySearch, type Search } from "../search/search.ts";
import type { Line } from "./lines.ts";
import { Results, type Side } from "./results.ts";

// Selects the sources from which a line's surrounding lines are loaded.
export type Scope = "source" | "host" | "everything";

const dayMs = 86_400_000;
const aroundRows = { first: 20, next: 10 }; // Load ten lines on each side.

export class Reading {
  readonly opened = signal<Line | undefined>(undefined); // The line whose details are shown. It may be a surrounding line.
  readonly around = signal<ReadonlyMap<number, Around>>(new Map());
  readonly active = signal<number | undefined>(undefined);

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
    if (this.opened.value && this.active.value === line.key) this.opened.value = line;
  }
}

export class Around {
  readonly results: Results;

  constructor(
    readonly line: Line,
    readonly scope: Scope,
  ) {
    this.results = new Results(searchAround(line, scope), { at: line.ulid, rows: aroundRows });
    void this.results.run();
  }

  on(side: Side): Line[] {
    return this.results.lines.all.filter((l) => (side === "older" ? l.ulid < this.line.ulid : l.ulid > this.line.ulid));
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

// Lines have the same source if their topic, host and source labels match, even if they used different connections.
function conditionsFor({ topic, labels = [] }: Line, scope: Scope): Condition[] {
  const same = (...names: string[]) => labels.flatMap(([name, value]) => (names.includes(name) && fieldIs(name, value)) || []);
  if (scope === "everything") return [];
  return scope === "host" ? same("host") : [topicIs(topic), ...same("host", "source")];
}

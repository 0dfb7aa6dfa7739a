// Where the user is in the panel of alerts and standing queries.

import { signal } from "@preact/signals";
import type { DocumentVersion, Kind } from "../node/standing.ts";
import { questionOf } from "../search/question.ts";
import type { Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { functionOf, needsField } from "../search/statistic.ts";
import type { Typed } from "../standing/typed.ts";
import { panel } from "./panel.ts";
import { standing } from "./standing.ts";
import { shownView } from "./view.ts";

export interface Draft {
  kind: Kind;
  name: string;
  document: Readonly<Record<string, unknown>>;
  seen?: DocumentVersion; // the version that it will replace
  shown?: Range; // the time that was on the screen
  typed?: Typed; // kept here so that it survives closing the panel
}

export type Place =
  | { at: "list" }
  | { at: "one"; kind: Kind; name: string; by?: string }
  | { at: "form"; draft: Draft };

export const place = signal<Place>({ at: "list" });

export function openStanding(to: Place): void {
  place.value = to;
  panel.value = "standing";
}

// Opens the list, unless a form is in progress.
export function openAll(): void {
  openStanding(place.value.at === "form" ? place.value : { at: "list" });
}

export function editStanding(seen: DocumentVersion): void {
  place.value = { at: "form", draft: { ...seen, seen } };
}

// Beside a chart of numbers, an alert watches what is drawn.
export function beginFrom(kind: Kind, search: Search, shown?: Range): void {
  const { tab, stat, field, by } = shownView.value;
  const calc = stat !== "count" && (field || !needsField(stat)) && functionOf(stat, field);
  const charted = kind === "alert" && tab === "numbers" && { by, ...(calc && { calc }) };
  const document = { question: questionOf(search), ...charted };
  openStanding({ at: "form", draft: { kind, name: nameFor(kind, search, document.calc), document, shown } });
}

const nameMost = 40;

// An unused, valid document name derived from the search.
function nameFor(kind: Kind, { typed, q, conditions }: Search, calc = ""): string {
  const words = [calc, typed, q, ...conditions.filter((c) => !c.off).map((c) => c.text)].find((w) => w !== "") ?? "";
  const plain = words.replace(/[^\w.-]+/g, "-").slice(0, nameMost).replace(/^[^A-Za-z0-9]+|[^A-Za-z0-9]+$/g, "");
  const name = plain || kind;
  const taken = new Set(standing.value?.all.filter((s) => s.kind === kind).map((s) => s.name));
  let next = name;
  for (let n = 2; taken.has(next); n++) next = `${name}-${n}`;
  return next;
}

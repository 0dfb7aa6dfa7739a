// Holds the current view of the "Alerts and outputs" panel.

import { signal } from "@preact/signals";
import type { DocumentVersion, Kind } from "../node/standing.ts";
import { questionOf } from "../search/question.ts";
import type { Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { functionOf, needsField } from "../search/statistic.ts";
import type { Typed } from "../standing/typed.ts";
import { panel } from "./navigation.ts";
import { standing } from "./standing.ts";
import { shownView } from "./view.ts";

export interface Draft {
  kind: Kind;
  name: string;
  document: Readonly<Record<string, unknown>>;
  seen?: DocumentVersion; // The version that the draft will replace.
  shown?: Range; // The time range that was being displayed.
  typed?: Typed; // The form's text is stored here so that Forward can restore it after Back has closed the panel.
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

export function openAll(): void {
  openStanding({ at: "list" });
}

export function editStanding(seen: DocumentVersion): void {
  place.value = { at: "form", draft: { ...seen, seen } };
}

// Opens a form based on the search. An alert that is created from the Numbers tab monitors the charted statistic.
export function beginFrom(kind: Kind, search: Search, range?: Range): void {
  const shown = range && !Number.isNaN(range.from + range.to) ? range : undefined; // The node may not have reported a range.
  const { tab, stat, field, by } = shownView.value;
  const calc = stat !== "count" && (field || !needsField(stat)) && functionOf(stat, shownView.value);
  const charted = kind === "alert" && tab === "numbers" && { by, ...(calc && { calc }) };
  const document = { question: questionOf(search), ...charted };
  openStanding({ at: "form", draft: { kind, name: nameFor(kind, search, document.calc), document, shown } });
}

const nameMost = 40;

// Derives a valid, unused document name from the search.
function nameFor(kind: Kind, { typed, q, conditions }: Search, calc = ""): string {
  const words = [calc, typed, q, ...conditions.filter((c) => !c.off).map((c) => c.text)].find((w) => w !== "") ?? "";
  const plain = words.replace(/[^\w.-]+/g, "-").slice(0, nameMost).replace(/^[^A-Za-z0-9]+|[^A-Za-z0-9]+$/g, "");
  const name = plain || kind;
  const taken = new Set(standing.value?.all.filter((s) => s.kind === kind).map((s) => s.name));
  let next = name;
  for (let n = 2; taken.has(next); n++) next = `${name}-${n}`;
  return next;
}

// Where the user is in the agents panel, and what is selected there.

import { signal } from "@preact/signals";
import type { Document } from "../fleet/document.ts";
import type { Typed } from "../fleet/typed.ts";
import type { Notice } from "../node/said.ts";
import type { DocumentVersion } from "../node/standing.ts";
import type { Change } from "./agents_change.ts";

export const views = ["machines", "tags", "inputs"] as const;
export type View = (typeof views)[number];

export interface InputDraft {
  name: string;
  document: Document;
  seen?: DocumentVersion<"input">; // the version that it will replace
  typed?: Typed; // kept here so that it survives leaving the form
  refused?: Notice; // why the node refused it
}

export type AgentsPlace =
  | { at: View }
  | { at: "machine"; id: string }
  | { at: "input"; name: string }
  | { at: "form"; draft: InputDraft }
  | ChangePlace;

export interface ChangePlace {
  at: "change";
  change: Change;
  back: AgentsPlace; // if it is cancelled
  then: AgentsPlace; // once it is made
}

export const agentsPlace = signal<AgentsPlace>({ at: "machines" });
export const filter = signal(""); // a row must contain all of these words
export const shownState = signal(""); // of machines; empty: all

// By their view: ids of machines, names of inputs.
export const chosen = signal<Readonly<Record<View, ReadonlySet<string>>>>({
  machines: new Set(),
  tags: new Set(),
  inputs: new Set(),
});

export function choose(view: View, keys: Iterable<string>): void {
  chosen.value = { ...chosen.value, [view]: new Set(keys) };
}

// The id of the machine that is shown in detail, or "".
export function openedMachine(): string {
  return agentsPlace.value.at === "machine" ? agentsPlace.value.id : "";
}

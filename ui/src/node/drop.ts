// The rules that drop lines: /-/drop.

import { getJson } from "./ask.ts";
import { readRefusal, sendChange, type SaveResult } from "./documents.ts";
import { count, list, part, text, texts, time } from "./json.ts";
import type { Notice } from "./said.ts";

// As people type it. Topics have commas between them.
export type DropDraft = Partial<Record<"name" | "topic" | "search" | "keep" | "by" | "above", string>>;

interface Taken {
  lines: number;
  bytes: number;
}

export interface DropRule {
  name: string;
  flags: string; // of `oklog drop add`
  since: number; // ms
  took?: Taken; // missing if it also covers topics that the user may not see
}

// What a rule would have taken of the last hour.
export interface DropPlan extends Taken {
  ofLines: number;
  examples: string[];
  objections: Notice[];
  notes: Notice[];
}

const timeoutMs = 60_000;
const readTaken = (j: unknown): Taken => ({ lines: count(j, "lines") ?? 0, bytes: count(j, "bytes") ?? 0 });
const parameters = (rule: DropDraft) => new URLSearchParams(rule).toString();

// Undefined if the node did not answer, or is too old.
export async function askDropRules(stopped: AbortSignal): Promise<{ rules: DropRule[]; missing: string[] } | undefined> {
  const { json } = await getJson("../-/drop", { stopped, timeoutMs });
  const rules = list(json, "rules").map((j) => ({
    name: text(j, "name"),
    flags: text(j, "flags"),
    since: time(j, "since"),
    took: part(j, "took") ? readTaken(part(j, "took")) : undefined,
  }));
  return json ? { rules, missing: texts(json, "missing") } : undefined;
}

// Changes nothing. A notice if the node refuses the rule; undefined if it did not answer.
export async function askDropPlan(rule: DropDraft, stopped: AbortSignal): Promise<DropPlan | Notice | undefined> {
  const { response, json } = await getJson(`../-/drop/plan?${parameters(rule)}`, { stopped, timeoutMs });
  if (!json) return response && readRefusal(response, await response.text().catch(() => ""));
  return {
    ...readTaken(json),
    ofLines: count(json, "of_lines") ?? 0,
    examples: texts(json, "examples"),
    objections: list(json, "objections") as Notice[],
    notes: list(json, "notes") as Notice[],
  };
}

// A conflict means that there are objections, and no `anyway`.
export function sendDropRule(method: "PUT" | "DELETE", rule: DropDraft, anyway: boolean, token: string): Promise<SaveResult> {
  return sendChange(`../-/drop?${parameters(rule)}${anyway ? "&anyway=1" : ""}`, { method, headers: {} }, token);
}

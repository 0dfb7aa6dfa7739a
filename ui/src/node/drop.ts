// Reads and changes drop rules through /-/drop.

import { getJson } from "./ask.ts";
import { readRefusal, sendChange, type SaveResult } from "./documents.ts";
import { count, list, part, text, texts, time } from "./json.ts";
import type { Notice } from "./said.ts";

// A drop rule as the user typed it. Topics are separated by commas.
export type DropDraft = Partial<Record<"name" | "topic" | "search" | "keep" | "by" | "above", string>>;

interface Taken {
  lines: number;
  bytes: number;
}

export interface DropRule {
  name: string;
  flags: string; // The rule, written as flags for `oklog drop add`.
  since: number; // ms
  took?: Taken; // Undefined if the rule also covers topics that the user may not read.
}

// A preview of the lines that a rule would have dropped in the last hour.
export interface DropPlan extends Taken {
  ofLines: number;
  examples: string[];
  objections: Notice[];
  notes: Notice[];
}

const timeoutMs = 60_000;
const readTaken = (j: unknown): Taken => ({ lines: count(j, "lines") ?? 0, bytes: count(j, "bytes") ?? 0 });
const parameters = (rule: DropDraft) => new URLSearchParams(rule).toString();

// Returns undefined if the node did not respond or is too old to support drop rules.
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

// Previews a rule without saving it. Returns a notice if the node rejects it, or undefined if there is no response.
export async function askDropPlan(rule: DropDraft, stopped: AbortSignal): Promise<DropPlan | Notice | undefined> {
  const { response, json } = await getJson(`../-/drop/plan?${parameters(rule)}`, { stopped, timeoutMs });
  if (!json) return response && readRefusal(response, await response.text().catch(() => ""));
  return {
    ...readTaken(json),
    ofLines: count(json, "of_lines") ?? 0,
    examples: texts(json, "examples"),
    objections: list(json, "objections") as Notice[],
    notes: [...list(json, "warnings"), ...list(json, "notes")] as Notice[],
  };
}

// A "conflict" result means that the node has warnings about the rule and `anyway` was not set.
export function sendDropRule(method: "PUT" | "DELETE", rule: DropDraft, anyway: boolean, token: string): Promise<SaveResult> {
  return sendChange(`../-/drop?${parameters(rule)}${anyway ? "&anyway=1" : ""}`, { method, headers: {} }, token);
}

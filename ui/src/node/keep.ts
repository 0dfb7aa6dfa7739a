// How long each topic is kept: /-/keep.

import { getJson } from "./ask.ts";
import { readRefusal, sendChange, type SaveResult } from "./documents.ts";
import { asText, count, entries, list, part, text, texts, time } from "./json.ts";
import type { Notice } from "./said.ts";

// In seconds. `bucket` 0: never in the bucket.
export interface Times {
  disk: number;
  bucket: number;
}

export interface Kept {
  bytes: number;
  since: number; // ms; NaN if there is nothing
}

export interface TopicKeeping {
  topic: string;
  rule?: Times; // missing: it follows the default
  inForce: Times;
  pending: { where: string; to: number; inS: number }[]; // shorter times that wait
  undo?: Times; // the rule that stops them; missing: removing the rule does
  disk: Kept;
  bucket: Kept;
  dollars: number; // a month
}

export interface Keeping {
  usual: Times;
  hasBucket: boolean;
  waitsFor: string[]; // nodes that must be upgraded first
  missing: string[];
  topics: TopicKeeping[];
}

// Times as people type them: 36h, 90d, 2y. Without `disk` the rule is removed.
export interface Change {
  topic: string;
  disk?: string;
  bucket?: string;
}

type BeforeAfter = [number, number];

export interface Plan {
  refusal?: Notice;
  objections: Notice[];
  notes: Notice[];
  measured: boolean; // false: the topic has no recent lines to estimate from
  diskBytes: BeforeAfter;
  bucketBytes: BeforeAfter;
  dollars: BeforeAfter;
  delayS: number;
  overdueBytes: number;
  sharedBytes: number;
  storedUntil: number; // ms
}

const timeoutMs = 20_000;
const amount = (j: unknown, name: string) => count(j, name) ?? 0;
const readTimes = (j: unknown): Times => ({ disk: amount(j, "disk_s"), bucket: amount(j, "bucket_s") });
const ifSet = <T>(j: unknown, read: (j: unknown) => T) => (j ? read(j) : undefined);

// Undefined if the node did not answer, or is too old.
export async function askKeeping(stopped: AbortSignal): Promise<Keeping | undefined> {
  const { json } = await getJson("../-/keep", { stopped, timeoutMs });
  return ifSet(json, (j) => ({
    usual: readTimes(part(j, "default")),
    hasBucket: text(j, "bucket") !== "",
    waitsFor: texts(j, "waits_for"),
    missing: texts(j, "missing"),
    topics: list(j, "topics").map(readTopic),
  }));
}

function readTopic(j: unknown): TopicKeeping {
  const kept = (where: string) => ({ bytes: amount(j, `${where}_bytes`), since: time(j, `${where}_since`) });
  return {
    topic: text(j, "topic"),
    rule: ifSet(part(j, "rule"), readTimes),
    inForce: readTimes(part(j, "in_force")),
    pending: list(j, "pending").map((p) => ({ where: text(p, "where"), to: amount(p, "to_s"), inS: amount(p, "in_s") })),
    undo: ifSet(part(j, "undo_rule"), readTimes),
    disk: kept("disk"),
    bucket: kept("bucket"),
    dollars: amount(j, "dollars_a_month"),
  };
}

function parameters({ topic, disk, bucket }: Change, more: Record<string, string> | false): string {
  return new URLSearchParams({ topic, ...(disk !== undefined && { disk }), ...(bucket && { bucket }), ...more }).toString();
}

// Changes nothing. A notice if the node cannot read the change; undefined if it did not answer.
export async function askPlan(change: Change, stopped: AbortSignal): Promise<Plan | Notice | undefined> {
  const url = `../-/keep/plan?${parameters(change, change.disk === undefined && { remove: "1" })}`;
  const { response, json } = await getJson(url, { stopped, timeoutMs });
  if (json) return readPlan(json);
  return response && readRefusal(response, await response.text().catch(() => ""));
}

function readPlan(j: unknown): Plan {
  const both = (name: string): BeforeAfter => [amount(j, `${name}_before`), amount(j, `${name}_after`)];
  const notice = (n: unknown): Notice => ({
    text: text(n, "text"),
    code: text(n, "code"),
    values: Object.fromEntries(entries(n, "values").map(([name, value]) => [name, asText(value)])),
  });
  return {
    refusal: ifSet(part(j, "refusal"), notice),
    objections: list(j, "objections").map(notice),
    notes: list(j, "notes").map(notice),
    measured: amount(j, "measured_s") > 0,
    diskBytes: both("disk_bytes"),
    bucketBytes: both("bucket_bytes"),
    dollars: both("dollars"),
    delayS: Math.max(amount(j, "disk_delay_s"), amount(j, "bucket_delay_s")),
    overdueBytes: amount(j, "overdue_bytes"),
    sharedBytes: amount(j, "shared_bytes"),
    storedUntil: time(j, "stored_until"),
  };
}

// A conflict means that the plan has a refusal, or objections without `anyway`.
export function saveKeeping(change: Change, anyway: boolean, token: string): Promise<SaveResult> {
  const method = change.disk === undefined ? "DELETE" : "PUT";
  return sendChange(`../-/keep?${parameters(change, anyway && { anyway: "1" })}`, { method, headers: {} }, token);
}

const units = { y: 365 * 86_400, d: 86_400, h: 3600, m: 60, s: 1 };

// 7776000 as "90d"; 0 as nothing.
export function typedTime(seconds: number): string {
  const [unit, size] = Object.entries(units).find(([, s]) => seconds % s === 0) ?? ["s", 1];
  return seconds ? `${seconds / size}${unit}` : "";
}

export function changeTo(topic: string, rule?: Times): Change {
  return rule ? { topic, disk: typedTime(rule.disk), bucket: typedTime(rule.bucket) } : { topic };
}

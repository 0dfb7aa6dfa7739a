// Fields and labels with their most frequent values. A node counts all fields in the newest lines of a
// search, or one field in all its lines.

import { askNode, getJson } from "./ask.ts";
import { count, list, part, text } from "./json.ts";

export interface Value {
  value: string;
  lines: number;
  bytes?: number; // of text; known for labels only
}

export interface Field {
  name: string;
  lines: number; // that have it
  values: readonly Value[]; // the most frequent first
  exact: boolean; // all lines of the search were counted
  soFar?: boolean; // the numbers are those of a count that has not finished. Missing in a sample
}

export interface Sample {
  fields: readonly Field[];
  lines: number; // in the sample
}

export function readSample(answer: unknown): Sample | undefined {
  const sample = part(answer, "sample");
  const lines = count(sample, "lines");
  if (lines === undefined || !Array.isArray(part(answer, "fields"))) return undefined;
  const exact = lines < (count(sample, "of") ?? 0); // there were no more
  const read = (f: unknown) => ({ name: text(f, "name"), lines: count(f, "lines") ?? 0, values: readValues(f), exact });
  return { fields: list(answer, "fields").filter((f) => typeof part(f, "name") === "string").map(read), lines };
}

export function readField(answer: unknown): Field | undefined {
  const [name, total] = [part(answer, "name"), count(answer, "total")];
  if (typeof name !== "string" || total === undefined) return undefined;
  const soFar = part(answer, "done") === false;
  const exact = part(answer, "exact") !== false && !soFar;
  return { name, lines: total - (count(answer, "none") ?? 0), values: readValues(answer), exact, soFar };
}

function readValues(j: unknown): Value[] {
  return list(j, "values")
    .filter((v) => typeof part(v, "value") === "string")
    .map((v) => ({ value: text(v, "value"), lines: count(v, "lines") ?? 0, bytes: count(v, "bytes") }));
}

// The labels of the hours that these times touch, from the indexes alone.
export async function labelNames(times: Record<string, string>, stopped: AbortSignal): Promise<string[]> {
  const { json } = await getJson(`../store/labels?${new URLSearchParams({ ...times, bucket: "no" })}`, { stopped });
  return list(json, "labels").map((label) => text(label, "name"));
}

const labelValuesMax = 100;

// The values of a label, largest first, counted from the indexes alone. Older nodes return none.
export async function labelValues(label: string, from = "24h"): Promise<Value[]> {
  try {
    const response = await askNode(`../store/labels?${new URLSearchParams({ from, label, bucket: "no" })}`, { cache: "no-store" });
    return readValues(await response.json()).slice(0, labelValuesMax);
  } catch {
    return [];
  }
}

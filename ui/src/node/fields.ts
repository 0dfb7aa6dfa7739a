// Parses fields and labels with their most frequent values. A node can either count every field in the newest
// matching lines, or count one field in all matching lines.

import { askNode, getJson } from "./ask.ts";
import { count, list, part, text } from "./json.ts";

export interface Value {
  value: string;
  lines: number;
  bytes?: number; // The size of the lines' text. It is only available for labels.
}

export interface Field {
  name: string;
  lines: number; // The number of lines that have this field.
  values: readonly Value[]; // Sorted by frequency, most frequent first.
  exact: boolean; // True if all matching lines were counted.
  soFar?: boolean; // True if the count has not finished. Undefined if the numbers come from a sample.
}

export interface Sample {
  fields: readonly Field[];
  lines: number; // The number of lines in the sample.
  service?: Field; // The field "service", if it only repeats "service_name". It is then not among `fields`.
}

export function readSample(answer: unknown): Sample | undefined {
  const sample = part(answer, "sample");
  const lines = count(sample, "lines");
  if (lines === undefined || !Array.isArray(part(answer, "fields"))) return undefined;
  const exact = lines < (count(sample, "of") ?? 0); // A sample below its size limit contains every matching line.
  const read = (f: unknown) => ({ name: text(f, "name"), lines: count(f, "lines") ?? 0, values: readValues(f), exact });
  const named = list(answer, "fields").filter((f) => typeof part(f, "name") === "string");
  const derived = named.find((f) => part(f, "derived") === true);
  return { fields: named.filter((f) => f !== derived).map(read), lines, ...(derived !== undefined && { service: read(derived) }) };
}

export function readField(answer: unknown): Field | undefined {
  const [name, total] = [part(answer, "name"), count(answer, "total")];
  if (typeof name !== "string" || total === undefined) return undefined;
  const soFar = part(answer, "done") === false;
  const exact = part(answer, "exact") !== false && !soFar;
  return { name, lines: total - (count(answer, "none") ?? 0), values: readValues(answer), exact, soFar };
}

// `total` also counts the lines that do not have the field.
export function readTally(answer: unknown): (Field & { total: number }) | undefined {
  const field = readField(answer);
  return field && { ...field, total: count(answer, "total")! };
}

function readValues(j: unknown): Value[] {
  return list(j, "values")
    .filter((v) => typeof part(v, "value") === "string")
    .map((v) => ({ value: text(v, "value"), lines: count(v, "lines") ?? 0, bytes: count(v, "bytes") }));
}

export interface Label {
  name: string;
  values: number; // The number of distinct values.
}

// Returns the labels in the partitions that overlap the time range. The node only has to read its indexes.
export async function askLabels(times: Record<string, string>, stopped: AbortSignal): Promise<Label[]> {
  const { json } = await getJson(`../store/labels?${new URLSearchParams({ ...times, bucket: "no" })}`, { stopped });
  return list(json, "labels").map((label) => ({ name: text(label, "name"), values: count(label, "values") ?? 0 }));
}

const labelValuesMax = 100;

// Returns a label's values, largest first. The node counts them from its indexes, and older nodes return no values.
export async function labelValues(label: string, from = "24h"): Promise<Value[]> {
  try {
    const response = await askNode(`../store/labels?${new URLSearchParams({ from, label, bucket: "no" })}`, { cache: "no-store" });
    return readValues(await response.json()).slice(0, labelValuesMax);
  } catch {
    return [];
  }
}

// Parses the statistics that a node has calculated from a field (GET /store/calc).

import { ask } from "../search/ask.ts";
import { fixed, type Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { askCounted, type Counted } from "./counted.ts";
import { count, list, part, text } from "./json.ts";

export interface Calculation {
  unit: string; // Either "seconds", "bytes", "percent" or empty.
  estimated: readonly boolean[]; // For each function, true if its result is an estimate.
  rows: readonly CalcRow[];
  from: number; // The start time in ms, or NaN if the result is not a time series.
  width: number; // The width of each time bucket, in ms.
  skipped: number; // The number of values that are not numeric or have a different unit.
}

export interface CalcRow {
  group: "value" | "others" | "none" | "all";
  value: string; // The value of the group-by field.
  values: readonly string[]; // One value per group-by field if there are several. A missing value is empty.
  from: number; // The start of this row's time bucket, in ms.
  lines: number;
  results: readonly (number | null)[]; // One result per function, or null if there were no numeric values.
}

export function calculate(s: Search, range: Range, asked: Record<string, string>, stale: AbortSignal): Promise<Counted<Calculation>> {
  return askCounted(ask("calc", s, { ...fixed(s, range), ...asked }), readCalculation, stale);
}

export function readCalculation(answer: unknown): Calculation | undefined {
  const functions = list(answer, "functions");
  if (functions.length === 0) return undefined;
  const [field] = list(answer, "fields");
  return {
    unit: text(functions[0], "unit"),
    estimated: functions.map((f) => part(f, "exact") === false),
    rows: list(answer, "rows").map(readRow),
    from: count(answer, "from_ms") ?? NaN,
    width: count(answer, "width_ms") ?? NaN,
    skipped: (count(field, "not_numbers") ?? 0) + (count(field, "other_units") ?? 0),
  };
}

function readRow(j: unknown): CalcRow {
  const group = (["value", "others", "none"] as const).find((name) => part(j, name) !== undefined) ?? "all";
  const results = list(j, "results").map((n) => (typeof n === "number" ? n : null));
  const values = list(j, "values").map((v) => (typeof v === "string" ? v : ""));
  return { group, value: text(j, "value"), values, from: count(j, "from_ms") ?? NaN, lines: count(j, "lines") ?? 0, results };
}

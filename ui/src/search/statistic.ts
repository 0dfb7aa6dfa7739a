// Maps the statistics on the Numbers tab to the API's aggregate functions.

import { fieldIs, where, type Condition } from "./condition.ts";
import type { Search } from "./search.ts";
import type { Statistic, View } from "./view.ts";

export const needsCondition = (stat: Statistic): boolean => stat === "percent" || stat === "matching";
export const needsField = (stat: Statistic): boolean => stat !== "count" && stat !== "rate" && !needsCondition(stat);
export const needsNumbers = (stat: Statistic): boolean => needsField(stat) && stat !== "distinct";

const written = (field: string) => fieldIs(field, "")?.text.slice(0, -1) ?? field;

export function functionOf(stat: Statistic, { field, condition }: View): string {
  if (needsCondition(stat)) return `${stat === "percent" ? stat : "count"}(${condition})`;
  if (!needsField(stat)) return stat;
  return stat === "distinct" ? `count(distinct ${written(field)})` : `${stat}(${written(field)})`;
}

// `test` is a comparison such as ">=5". If it is omitted, the condition only requires that the field exists.
export const fieldTest = (field: string, test = ""): Condition => where(written(field) + test);

export const narrowed = (s: Search, by: Condition): Search => ({ ...s, conditions: [...s.conditions, by] });

// Infers the unit of a function's results from the names in it, for example "ms" for p95(duration_ms).
export function unitOf(calc: string): string {
  if (calc === "rate") return calc;
  if (calc.startsWith("percent(")) return "percent";
  const words = calc.replace(/([a-z])([A-Z])/g, "$1_$2").toLowerCase();
  if (/^count|_per_/.test(words)) return "";
  return /[(._](ms|us|ns|seconds|bytes)(_sent)?\)$/.exec(words)?.[1] ?? "";
}

// Narrows a search to the lines with the highest values of a field, so that they can be compared with the other lines.

import type { Counted } from "../node/counted.ts";
import { ask } from "../search/ask.ts";
import { fixed, type Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { fieldTest, narrowed } from "../search/statistic.ts";
import { isNumber } from "./numeric_fields.ts";
import { loadLines } from "./tiles.ts";

// The threshold is the median of the 100 highest values. The result has no value if no line has a number in the field.
export async function findOutliers(s: Search, field: string, range: Range, stale: AbortSignal): Promise<Counted<Search>> {
  const url = ask("sorted", s, { ...fixed(s, range), sort: field, fields: field, limit: "100" });
  const { value: lines = [], ...outcome } = await loadLines(url, stale);
  const values = lines.map((line) => line.fieldValue ?? "").filter(isNumber);
  const threshold = values[values.length >> 1];
  if (!threshold) return outcome;
  // If possible, the threshold itself is excluded, because most lines may have that value.
  return { ...outcome, value: narrowed(s, fieldTest(field, (threshold === values[0] ? ">=" : ">") + threshold)) };
}

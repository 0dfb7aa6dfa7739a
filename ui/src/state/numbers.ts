// Loads line counts or field statistics: every statistic for the whole range, and the selected one as a time series.

import { calculate, type Calculation, type CalcRow } from "../node/calc.ts";
import { sum, type Histogram } from "../node/histogram.ts";
import type { Range } from "../search/range.ts";
import { everySpan } from "../search/spans.ts";
import { fieldTest, functionOf, narrowed, needsCondition, needsField, needsNumbers, unitOf } from "../search/statistic.ts";
import { conditionStatistics, statistics, type Statistic } from "../search/view.ts";
import type { Counter } from "./counted.ts";
import { spansMax } from "./recount.ts";

export interface Numbers {
  stat: Statistic;
  unit: string;
  skipped: number; // The number of values that are not numeric or have a different unit.
  estimated: readonly Statistic[];
  groups: readonly Group[]; // Sorted with the highest result first.
  spans?: Histogram; // The number of lines in each time bucket. Undefined until the chart has been calculated.
}

export interface Group extends Pick<CalcRow, "group" | "value" | "lines"> {
  results: Readonly<Record<Statistic, number | null>>;
  points?: readonly (number | null)[]; // The value of the selected statistic in each time bucket.
}

export const curvesMax = 6; // More curves would be hard to tell apart.

// Returns the statistics that the table shows next to the number of lines.
export function columnsOf(stat: Statistic): readonly Statistic[] {
  if (needsCondition(stat)) return conditionStatistics;
  return needsNumbers(stat) ? statistics : [needsField(stat) ? stat : "rate"];
}

export const countNumbers: Counter<Numbers> = async (s, range, stale, show) => {
  const { stat, field, by } = s.view;
  const order = [...new Set([stat, ...columnsOf(stat)])]; // The node ranks groups by the first statistic.
  const lines = needsField(stat) ? narrowed(s, fieldTest(field)) : s;
  const askFor = (stats: readonly Statistic[], more = {}) =>
    calculate(lines, range, { calc: stats.map((name) => functionOf(name, s.view)).join(), ...(by && { by }), ...more }, stale);
  const whole = await askFor(order);
  const table = whole.value && tableOf({ ...whole.value, unit: whole.value.unit || unitOf(functionOf(stat, s.view)) }, order);
  if (!table || whole.state !== "done" || Number.isNaN(range.from + range.to)) return { ...whole, value: table };
  show?.({ ...whole, state: "counting", value: table });
  const overTime = await askFor([stat], everySpan(range, spansMax()));
  const coverage = whole.coverage?.state === "full" ? overTime.coverage : whole.coverage;
  return { ...overTime, coverage, value: overTime.value ? withCurves(table, overTime.value, range) : table };
};

// Groups that have no numeric values are omitted.
export function tableOf({ unit, skipped, estimated, rows }: Calculation, order: readonly Statistic[]): Numbers {
  const groups = rows
    .filter((row) => row.lines > 0 && row.results.some((n) => n !== null))
    .map(({ group, value, lines, results }) => {
      const named = Object.fromEntries(order.map((name, i) => [name, results[i] ?? null]));
      return { group, value, lines, results: named as Group["results"] };
    });
  return { stat: order[0]!, unit, skipped, estimated: order.filter((_, i) => estimated[i]), groups };
}

export function withCurves(table: Numbers, { from, width, rows }: Calculation, range: Range): Numbers {
  const length = Math.floor((range.to - from) / width) + 1;
  const spanOf = (row: CalcRow) => Math.round((row.from - from) / width);
  const inside = rows.filter((row) => spanOf(row) >= 0 && spanOf(row) < length);
  const counts = new Array<number>(length).fill(0);
  for (const row of inside) counts[spanOf(row)]! += row.lines;
  // The node divides by the full bucket width even if the range covers only part of the bucket, so rescale the rate.
  // Buckets that are less than half covered are omitted as unreliable.
  const wholeRate = (rate: number | null, i: number) => {
    const share = Math.min(i + 1, (range.to + 1 - from) / width) - Math.max(i, (range.from - from) / width);
    return share < 0.5 ? null : rate! / share;
  };
  const withPoints = (g: Group): Group => {
    const points = new Array<number | null>(length).fill(needsNumbers(table.stat) || table.stat === "percent" ? null : 0);
    for (const row of inside) if (row.group === g.group && row.value === g.value) points[spanOf(row)] = row.results[0] ?? null;
    return { ...g, points: table.stat === "rate" ? points.map(wholeRate) : points };
  };
  const groups = table.groups.map((g, i) => (i < curvesMax ? withPoints(g) : g));
  return { ...table, groups, spans: { from, width, counts, total: sum(counts), topics: {} } };
}

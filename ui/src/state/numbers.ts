// Counts of lines, or statistics of a field: all of them for the whole range, and the chosen one over time.

import { calculate, type Calculation, type CalcRow } from "../node/calc.ts";
import { sum, type Histogram } from "../node/histogram.ts";
import type { Range } from "../search/range.ts";
import { everySpan } from "../search/spans.ts";
import { fieldTest, functionOf, narrowed, needsField, needsNumbers, unitOf } from "../search/statistic.ts";
import { statistics, type Statistic } from "../search/view.ts";
import type { Counter } from "./counted.ts";
import { spansMax } from "./recount.ts";

export interface Numbers {
  stat: Statistic;
  unit: string;
  skipped: number; // values that are no numbers, or have another unit
  estimated: readonly Statistic[];
  groups: readonly Group[]; // the highest first
  spans?: Histogram; // the lines in each span; missing until the chart has been calculated
}

export interface Group extends Pick<CalcRow, "group" | "value" | "lines"> {
  results: Readonly<Record<Statistic, number | null>>;
  points?: readonly (number | null)[]; // the chosen statistic in each span
}

export const curvesMax = 6; // more cannot be told apart

// Those that the table shows beside the number of lines.
export const columnsOf = (stat: Statistic): readonly Statistic[] => (needsNumbers(stat) ? statistics : [needsField(stat) ? stat : "rate"]);

export const countNumbers: Counter<Numbers> = async (s, range, stale, show) => {
  const { stat, field, by } = s.view;
  const order = [...new Set([stat, ...columnsOf(stat)])]; // the node ranks by the first
  const lines = needsField(stat) ? narrowed(s, fieldTest(field)) : s;
  const askFor = (stats: readonly Statistic[], more = {}) =>
    calculate(lines, range, { calc: stats.map((name) => functionOf(name, field)).join(), ...(by && { by }), ...more }, stale);
  const whole = await askFor(order);
  const table = whole.value && tableOf({ ...whole.value, unit: whole.value.unit || unitOf(functionOf(stat, field)) }, order);
  if (!table || whole.state !== "done" || Number.isNaN(range.from + range.to)) return { ...whole, value: table };
  show?.({ ...whole, state: "counting", value: table });
  const overTime = await askFor([stat], everySpan(range, spansMax()));
  const coverage = whole.coverage?.state === "full" ? overTime.coverage : whole.coverage;
  return { ...overTime, coverage, value: overTime.value ? withCurves(table, overTime.value, range) : table };
};

// Groups without any number are left out.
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
  // A node divides by the whole span, even where the range cuts it. A small part of one says too little.
  const wholeRate = (rate: number | null, i: number) => {
    const share = Math.min(i + 1, (range.to + 1 - from) / width) - Math.max(i, (range.from - from) / width);
    return share < 0.5 ? null : rate! / share;
  };
  const withPoints = (g: Group): Group => {
    const points = new Array<number | null>(length).fill(needsNumbers(table.stat) ? null : 0);
    for (const row of inside) if (row.group === g.group && row.value === g.value) points[spanOf(row)] = row.results[0] ?? null;
    return { ...g, points: table.stat === "rate" ? points.map(wholeRate) : points };
  };
  const groups = table.groups.map((g, i) => (i < curvesMax ? withPoints(g) : g));
  return { ...table, groups, spans: { from, width, counts, total: sum(counts), topics: {} } };
}

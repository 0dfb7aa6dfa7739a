// The statistics of a numeric field: all of them for the whole range, and the chosen one over time.

import { readCalculation, type Calculation, type CalcRow } from "../node/calc.ts";
import { askCounted } from "../node/counted.ts";
import { sum, type Histogram } from "../node/histogram.ts";
import { ask } from "../search/ask.ts";
import { fixed, type Range } from "../search/range.ts";
import { everySpan } from "../search/spans.ts";
import { statistics, type Statistic } from "../search/view.ts";
import type { Counter } from "./counted.ts";
import { spansMax } from "./recount.ts";

export interface Numbers {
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

export const countNumbers: Counter<Numbers> = async (s, range, stale, show) => {
  const { stat, field, by } = s.view;
  const order = [stat, ...statistics.filter((other) => other !== stat)]; // the node ranks by the first
  const calculate = (stats: readonly Statistic[], more: Record<string, string> = {}) => {
    const calc = stats.map((name) => `${name}("${field}")`).join(",");
    return askCounted(ask("calc", s, { ...fixed(s, range), calc, ...(by && { by }), ...more }), readCalculation, stale);
  };
  const whole = await calculate(order);
  const table = whole.value && tableOf(whole.value, order);
  if (!table || whole.state !== "done" || Number.isNaN(range.from + range.to)) return { ...whole, value: table };
  show?.({ ...whole, state: "counting", value: table });
  const overTime = await calculate([stat], everySpan(range, spansMax()));
  const coverage = whole.coverage?.state === "full" ? overTime.coverage : whole.coverage;
  return { ...overTime, coverage, value: overTime.value ? withCurves(table, overTime.value, range) : table };
};

// Groups without any number are left out: these are lines that lack the field.
export function tableOf({ unit, skipped, estimated, rows }: Calculation, order: readonly Statistic[]): Numbers {
  const groups = rows
    .filter((row) => row.results.some((n) => n !== null))
    .map(({ group, value, lines, results }) => {
      const named = Object.fromEntries(order.map((name, i) => [name, results[i] ?? null]));
      return { group, value, lines, results: named as Group["results"] };
    });
  return { unit, skipped, estimated: order.filter((_, i) => estimated[i]), groups };
}

export function withCurves(table: Numbers, { from, width, rows }: Calculation, range: Range): Numbers {
  const length = Math.floor((range.to - from) / width) + 1;
  const spanOf = (row: CalcRow) => Math.round((row.from - from) / width);
  const inside = rows.filter((row) => spanOf(row) >= 0 && spanOf(row) < length);
  const counts = new Array<number>(length).fill(0);
  for (const row of inside) counts[spanOf(row)]! += row.lines;
  const withPoints = (g: Group): Group => {
    const points = new Array<number | null>(length).fill(null);
    for (const row of inside) if (row.group === g.group && row.value === g.value) points[spanOf(row)] = row.results[0] ?? null;
    return { ...g, points };
  };
  const groups = table.groups.map((g, i) => (i < curvesMax ? withPoints(g) : g));
  return { ...table, groups, spans: { from, width, counts, total: sum(counts), topics: {} } };
}

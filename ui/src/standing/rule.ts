// Simulates an alert rule on stored lines. The simulation reports the number of lines in the rule's window at each
// point in time, and how often the rule would have fired.

import type { Calculation } from "../node/calc.ts";
import type { Histogram } from "../node/histogram.ts";
import { count, text } from "../node/json.ts";
import type { Range } from "../search/range.ts";
import { unitOf } from "../search/statistic.ts";
import { quantityOf } from "../text/quantity.ts";
import { perSecond } from "../words/quantities.ts";

export interface Rule {
  overMs: number; // The length of the window.
  calc?: string; // If set, the rule evaluates this function instead of the number of lines.
  minLines?: number; // A window with fewer lines neither fires nor resolves the alert.
  more?: number; // The rule fires above this threshold.
  fewer?: number; // The rule fires below this threshold.
  forMs: number; // How long the condition must hold before the rule fires.
}

export interface Judged {
  from: number; // ms
  width: number; // The interval between evaluations, in ms.
  lines: number[]; // The count at each evaluation. For a grouped rule, this is the count that is closest to firing.
  times: number; // The number of times that the rule would have fired.
  unit?: string; // The unit of the function's results. A result is NaN if its window has no numeric values.
}

const least = 100; // A useful chart needs at least this many evaluations.
const windowsMost = 500;
const finest = [4, 5, 6, 10, 12, 15, 20, 30, 50, 60, 100]; // The possible numbers of time buckets per window.

// Returns the part of the displayed range that can be evaluated, and the time buckets to count for it. Each window
// has several buckets, and counting starts one window before the evaluated range.
export function spansFor(rule: Rule, shown: Range): { judged: Range; counted: Range; every: number } {
  const length = Math.min(Math.max(shown.to - shown.from, 3 * rule.overMs), windowsMost * rule.overMs);
  const judged = { from: shown.to - length, to: shown.to };
  const parts = finest.find((n) => (length / rule.overMs) * n >= least) ?? finest.at(-1)!;
  const every = Math.max(1, Math.round(rule.overMs / parts));
  return { judged, counted: { from: judged.from - rule.overMs, to: judged.to }, every };
}

// If `byField` is true, the rule is evaluated separately for each field value.
export function judge(h: Histogram, rule: Rule, byField: boolean, judged: Range): Judged {
  const parts = Math.max(1, Math.round(rule.overMs / h.width));
  const first = Math.max(0, Math.ceil((judged.from - h.from) / h.width) - 1);
  const series = byField ? Object.entries(h.levels ?? {}).flatMap(([value, of]) => (value ? [of] : [])) : [h.counts];
  const sums = series.map((counts) => inWindows(counts, parts).slice(first));
  const moments = h.counts.slice(first);
  return {
    from: h.from + first * h.width,
    width: h.width,
    lines: moments.map((_, i) => nearestToFiring(sums.map((s) => s[i]!), rule) || 0),
    times: sums.reduce((n, s) => n + timesFired(s, rule, parts, h.width), 0),
  };
}

// Percentiles cannot be summed across time buckets, so this function uses adjacent windows instead of sliding ones.
export function judgeCalculated({ from, width, rows, unit }: Calculation, rule: Rule, judged: Range): Judged {
  const none = new Array<number>(Math.ceil((judged.to - from) / width)).fill(NaN);
  const series = new Map<string, number[]>();
  for (const row of rows.filter(({ group }) => group === "value" || group === "all")) {
    if (!series.has(row.value)) series.set(row.value, [...none]);
    series.get(row.value)![(row.from - from) / width] = row.lines < (rule.minLines ?? 0) ? NaN : (row.results[0] ?? NaN);
  }
  const all = [...series.values()];
  const lines = none.map((_, i) => nearestToFiring(all.map((s) => s[i]!), rule));
  return { from, width, lines, unit: unit || unitOf(rule.calc!), times: all.reduce((n, s) => n + timesFired(s, rule, 1, width), 0) };
}

export function nearestToFiring(all: number[], { fewer }: Rule): number {
  const known = all.filter(Number.isFinite);
  return known.length > 0 ? (fewer === undefined ? Math.max : Math.min)(...known) : NaN;
}

// Nodes treat a field such as duration_ms as a plain number, so a threshold of "2 s" is converted to 2000.
export function limitFor(calc: string, typed: string): string {
  const limit = typed.replaceAll(" ", "");
  // A fraction such as 0.05 gets no percent sign, because it may mean 5%. The node rejects it and explains why.
  if (unitOf(calc) === "percent") return Number(limit) >= 1 ? `${limit}%` : limit;
  const plain = /[smh]$/.test(limit) && quantityOf(limit) * perSecond[unitOf(calc)]!;
  return plain ? String(Number(plain.toPrecision(12))) : limit;
}

function inWindows(counts: readonly number[], parts: number): number[] {
  let inside = 0;
  return counts.map((n, i) => (inside += n - (counts[i - parts] ?? 0)));
}

export function fires(lines: number, { more, fewer }: Rule): boolean {
  return (more !== undefined && lines > more) || (fewer !== undefined && lines < fewer);
}

// An alert resolves after a whole window in which the condition did not hold.
function timesFired(lines: readonly number[], rule: Rule, parts: number, width: number): number {
  let [times, held, quiet, firing] = [0, 0, 0, false];
  for (const n of lines) {
    if (rule.minLines && Number.isNaN(n)) continue;
    if (fires(n, rule)) {
      quiet = 0;
      if (!firing && held++ * width >= rule.forMs) {
        firing = true;
        times++;
      }
    } else {
      held = 0;
      if (++quiet >= parts) firing = false;
    }
  }
  return times;
}

const units: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

// Parses a duration such as "5m" or "1h30m". Returns NaN if the text is not a duration.
export function durationMs(written: string): number {
  if (!/^(\d+(\.\d+)?(ms|[smhd]))+$/.test(written)) return NaN;
  const parts = [...written.matchAll(/([\d.]+)(ms|[smhd])/g)];
  return parts.reduce((ms, [, n, unit]) => ms + Number(n) * units[unit!]!, 0);
}

export function ruleOf(document: unknown): Rule {
  const calc = text(document, "calc");
  const limit = (name: string) => (text(document, name) ? quantityOf(text(document, name).replace(/%$/, "")) : undefined);
  return {
    ...(calc && { calc, minLines: count(document, "min_lines") }),
    overMs: durationMs(text(document, "over")) || durationMs("5m"),
    more: count(document, "more_than") ?? limit("above"),
    fewer: count(document, "fewer_than") ?? limit("below"),
    forMs: durationMs(text(document, "for")) || 0,
  };
}

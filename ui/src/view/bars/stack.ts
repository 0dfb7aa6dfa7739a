// Stacked bars.

import type { Histogram } from "../../node/histogram.ts";

// As shares of the highest bar.
const worstShare = 0.4; // the bar with the most errors
const oneShare = 0.05; // a single error, at most

// How many times higher errors are drawn than other lines, so that a spike of them shows below hundreds of those.
export function errorScale({ counts, levels }: Histogram): number {
  const worst = Math.max(0, ...counts.map((_, i) => (levels?.fatal?.[i] ?? 0) + (levels?.error?.[i] ?? 0)));
  const highest = Math.max(0, ...counts);
  return worst === 0 ? 1 : Math.max(1, Math.floor(highest * Math.min(worstShare / worst, oneShare)));
}

// Enlarges the two lowest parts, fatal and error. The others give way, so that a bar keeps its height if it can.
export function magnified(parts: readonly (readonly number[])[], scale: number): number[][] {
  const sumAt = (some: typeof parts, i: number) => some.reduce((all, p) => all + p[i]!, 0);
  const [errors, others] = [parts.slice(0, 2), parts.slice(2)];
  const shrunk = (n: number, i: number) => n && n * Math.max(Number.EPSILON, 1 - ((scale - 1) * sumAt(errors, i)) / sumAt(others, i));
  return [...errors.map((p) => p.map((n) => n * scale)), ...others.map((p) => p.map(shrunk))];
}

// The top of each part, the lowest part first. To stay visible, a part that is not empty is at least `least`
// times the highest bar.
export function stacked(parts: readonly (readonly number[])[], least: number): number[][] {
  const bars = parts[0]?.length ?? 0;
  const sums = Array.from({ length: bars }, (_, i) => parts.reduce((all, p) => all + p[i]!, 0));
  const smallest = Math.max(...sums, 0) * least;
  const ends = new Array<number>(bars).fill(0);
  return parts.map((part) =>
    part.map((n, i) => (ends[i]! += n === 0 ? 0 : Math.max(n, smallest))),
  );
}

// Stacked bars.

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

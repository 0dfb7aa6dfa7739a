// Where a line matches: start and end (exclusive) of each match, in pairs, ascending.

export const rangesMax = 1000; // pairs a line; more help nobody and cost a node each

// All of both, where they overlap as one.
export function union(a: readonly number[], b: readonly number[]): readonly number[] {
  if (a.length === 0 || b.length === 0) return a.length === 0 ? b : a;
  const pairs: [number, number][] = [];
  for (const all of [a, b])
    for (let i = 0; i < all.length; i += 2) pairs.push([all[i]!, all[i + 1]!]);
  const out: number[] = [];
  for (const [from, to] of pairs.sort((x, y) => x[0] - y[0])) {
    const last = out.length - 1;
    if (last > 0 && from <= out[last]!) out[last] = Math.max(out[last]!, to);
    else out.push(from, to);
  }
  return out;
}

export function overlaps(ranges: readonly number[], [from, to]: readonly [number, number]): boolean {
  return ranges.some((start, i) => i % 2 === 0 && start < to && ranges[i + 1]! > from);
}

export function rangesOf(what: string | RegExp, text: string): number[] {
  const out: number[] = [];
  if (typeof what === "string") {
    if (what === "") return out;
    for (let i = text.indexOf(what); i >= 0 && out.length < 2 * rangesMax; ) {
      out.push(i, i + what.length);
      i = text.indexOf(what, i + what.length);
    }
    return out;
  }
  what.lastIndex = 0;
  for (let m = what.exec(text); m && out.length < 2 * rangesMax; m = what.exec(text)) {
    if (m[0] === "") what.lastIndex++;
    else out.push(m.index, m.index + m[0].length);
  }
  return out;
}

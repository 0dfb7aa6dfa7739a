// Shortens names that are shown together, such as services and pods, so that they remain distinguishable.

import { union } from "./ranges.ts";

// Returns the ranges of a name that are omitted, as pairs of offsets. Each range is displayed as one ellipsis.
export type Shortener = (name: string) => readonly number[];

const word = /[^-_./:@]+/g;
const replicaSet = /(?<=-)[b-df-hj-np-tv-z2-9]{8,10}(?=-\w{5}$)/; // Kubernetes puts this hash into the names of pods.
const tailChars = 6; // A last word of at most this length is kept, because names often differ only in it.
const neighboursMax = 8; // This limits the work if very many names look alike.
const headChars = 3; // A shorter beginning is not worth showing before a suffix.

export function shortened(name: string, omitted: readonly number[]): string {
  return [0, ...omitted].flatMap((from, i) => (i % 2 ? [] : [name.slice(from, omitted[i])])).join("…");
}

// Words that many of the names share are omitted first. If a name is still too long, its middle or its end is cut.
export function shortener(names: Iterable<string>, width: number): Shortener {
  const all = [...new Set(names)].sort();
  const owners = new Map<string, Set<string>>(); // The names that contain each word.
  for (const name of all) for (const one of name.match(word) ?? []) owners.set(one, (owners.get(one) ?? new Set<string>()).add(name));
  const draft = (name: string) => (name.length <= width ? [] : cutToFit(name, withoutSharedWords(name, owners, width), width));
  const chosen = new Map(all.map((name) => [name, draft(name)]));
  const alike = new Map<string, string[]>(); // The names that have each shortened text.
  for (const [name, omitted] of chosen) {
    const text = shortened(name, omitted);
    if (!alike.get(text)?.push(name)) alike.set(text, [name]);
  }
  for (const group of [...alike.values()].filter(({ length }) => length > 1)) {
    group.forEach((name, i) => {
      const neighbours = group.slice(Math.max(0, i - neighboursMax), i + neighboursMax).filter((other) => other !== name);
      let omitted = aroundDifferences(name, neighbours, width);
      // As a last resort, any excerpt will do that no other name shows.
      const isUsable = () => shortened(name, omitted).length <= width && !alike.has(shortened(name, omitted));
      for (let from = name.length - 1; from > 0 && !isUsable(); from--) {
        omitted = from + width - 2 < name.length ? [0, from, from + width - 2, name.length] : [0, from];
      }
      alike.set(shortened(name, omitted), []);
      chosen.set(name, omitted);
    });
  }
  return (name) => chosen.get(name) ?? draft(name);
}

function withoutSharedWords(name: string, owners: Map<string, Set<string>>, width: number): readonly number[] {
  if (/\s/.test(name)) return []; // A sentence is unreadable without its common words.
  const hashAt = name.search(replicaSet);
  let kept = [...name.matchAll(word)].map(({ 0: text, index }) => ({ from: index, to: index + text.length, names: owners.get(text) ?? new Set([name]) }));
  const shares = (w: (typeof kept)[0]) => (w.from === hashAt ? Infinity : w.names.size);
  kept.sort((a, b) => shares(b) - shares(a) || b.to - b.from - (a.to - a.from));
  const namesWith = (words: typeof kept) => [...(words.at(-1)?.names ?? [])].filter((other) => words.every((w) => w.names.has(other))).length;
  // A word that only a few of the related names share still describes this one.
  const least = Math.max(2, ...kept.map((w) => w.names.size / 2));
  let omitted: readonly number[] = [];
  for (const w of kept) {
    if (shares(w) < least || shortened(name, omitted).length <= width) break;
    const rest = kept.filter((other) => other !== w);
    if (namesWith(rest) !== namesWith(kept)) continue; // This word distinguishes the name from another one.
    kept = rest;
    omitted = union(omitted, [Math.max(0, w.from - 1), Math.min(name.length, w.to + 1)]);
  }
  return omitted;
}

function cutToFit(name: string, omitted: readonly number[], width: number): readonly number[] {
  const excess = (ranges: readonly number[]) => shortened(name, ranges).length - width;
  if (excess(omitted) <= 0) return omitted;
  const start = omitted[0] === 0 ? omitted[1]! : 0;
  const end = omitted.at(-1) === name.length ? omitted.at(-2)! : name.length;
  const lastWord = name.slice(0, end).split(/[-_./:@ ]/).at(-1)!;
  const isSuffix = /\d/.test(lastWord) || replicaSet.test(name); // Such a word is useful even by itself.
  for (const tail of [lastWord.length <= tailChars ? end - lastWord.length : name.length, name.length]) {
    for (let from = tail - 1; from > start; ) {
      const ranges = union(omitted, [isSuffix && tail < name.length && from - start < headChars ? 0 : from, tail]);
      if (excess(ranges) <= 0) return ranges;
      from -= Math.max(1, Math.min(excess(ranges), from - start - 1));
    }
  }
  return [Math.max(0, width - 1), name.length];
}

// Keeps each position at which the name first differs from one of the others, with as much context as fits.
function aroundDifferences(name: string, others: readonly string[], width: number): readonly number[] {
  const differences = others.map((other) => {
    let at = 0;
    while (at < name.length - 1 && name[at] === other[at]) at++;
    return at;
  });
  for (let context = width; ; context--) {
    const around = [...new Set(differences)].flatMap((at) => [Math.max(0, at - context), Math.min(name.length, at + 1 + context)]);
    const bounds = [0, ...union([0, context], around), name.length];
    const omitted = bounds.filter((_, i) => bounds[i] !== bounds[i ^ 1]);
    if (context <= 0 || shortened(name, omitted).length <= width) return omitted;
  }
}

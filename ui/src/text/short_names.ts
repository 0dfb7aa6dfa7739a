// Shortens names that are shown together, such as services and pods, so that they remain distinguishable.

// A name is shown from `start` to `end`. An ellipsis replaces the text from `from` to `to`, unless that range is empty.
export type Shortening = readonly [start: number, from: number, to: number, end: number];
export type Shortener = (name: string) => Shortening;
type Core = (name: string) => readonly [start: number, end: number];

const separator = /[-_./:@]/g;
const replicaSet = /(?<=^|-)[b-df-hj-np-tv-z2-9]{8,10}-(?=\w{5}$)/; // Kubernetes puts this hash into the names of pods.
const tailChars = 6; // A last word of at most this length is kept, because names often differ only in it.
const headChars = 3; // A shorter beginning is not worth showing before the last word.

// Returns the display width of the text. Chinese characters count as two columns.
export function widthOf(text: string): number {
  return text.length + (text.slice(0, 100).match(/[\u2e80-\ud7ff\uff00-\uff60]/g)?.length ?? 0);
}

// Returns the longest affix that all names have, or else one that more than two thirds of them have.
function sharedAffix(names: readonly string[], affixesOf: (name: string) => string[]): string {
  const counts = new Map<string, number>();
  for (const affix of names.flatMap(affixesOf)) counts.set(affix, (counts.get(affix) ?? 0) + 1);
  const [affix = "", count = 0] = [...counts].sort(([a, m], [b, n]) => n - m || b.length - a.length)[0] ?? [];
  return count > 1 && 3 * count > 2 * names.length ? affix : "";
}

// Finds the part of each name that remains without the words with which the names begin and end. A name stays whole if
// only a number would remain, or if it could be mistaken for another name.
export function coresOf(names: Iterable<string>): Core {
  const all = [...new Set(names)].filter(Boolean);
  const gaps = (name: string) => [...name.matchAll(separator)].map(({ index }) => index);
  const prefix = sharedAffix(all, (name) => gaps(name).map((at) => name.slice(0, at + 1)));
  const startOf = (name: string) => (name.startsWith(prefix) ? prefix.length : 0);
  const suffix = sharedAffix(all, (name) => gaps(name).filter((at) => at > startOf(name)).map((at) => name.slice(at)));
  const endOf = (name: string) => name.length - (name.slice(startOf(name) + 1).endsWith(suffix) ? suffix.length : 0);
  const textOf = (name: string) => name.slice(startOf(name), endOf(name));
  const texts = all.map(textOf);
  const ambiguous = new Set(texts.filter((text, i) => texts.indexOf(text) !== i));
  return (name) => (/\p{L}/u.test(textOf(name)) && !ambiguous.has(textOf(name)) ? [startOf(name), endOf(name)] : [0, name.length]);
}

// Returns the offset at which a pod's name stops repeating the name of its service.
export function afterService(pod: string, service = ""): number {
  const at = service ? `-${pod}-`.indexOf(`-${service}-`) : -1;
  if (at < 0) return 0;
  const start = Math.min(pod.length, at + service.length + 1);
  const hash = replicaSet.exec(pod.slice(start));
  return hash?.index === 0 ? start + hash[0].length : start;
}

// Cuts each name that is too long in one place, which is chosen so that as few other names as possible look the same.
export function shortener(names: Iterable<string>, width: number, coreOf: Core = (name) => [0, name.length]): Shortener {
  const cores = [...new Set(names)].map((name) => name.slice(...coreOf(name)));
  const alike = (head: string, tail: string) => cores.filter((core) => core.startsWith(head) && core.endsWith(tail)).length;
  const shorten: Shortener = (name) => {
    const [start, end] = coreOf(name);
    const core = name.slice(start, end);
    if (widthOf(core) <= width) return [start, end, end, end];
    const room = Math.max(0, widthOf(core) > core.length ? Math.floor((width - 1) / 2) : width - 1);
    const lastWord = core.split(/[-_./:@]/).at(-1)!;
    const hashAt = core.search(replicaSet);
    const keepsLastWord = lastWord.length <= Math.min(room, tailChars) && (hashAt >= 0 || /\d/.test(lastWord));
    const cuts = [...(keepsLastWord ? [lastWord.length] : []), ...Array(room + 1).keys()].map((tail, i) => {
      const most = i === 0 && hashAt > 0 ? Math.min(room - tail, hashAt - 1) : room - tail;
      const head = i === 0 && keepsLastWord && most < headChars ? 0 : most;
      // A beginning of one or two letters says little, so it counts as half a collision.
      return { head, tail, cost: alike(core.slice(0, head), core.slice(core.length - tail)) + (head > 0 && head < headChars ? 0.5 : 0) };
    });
    const { head, tail } = cuts.reduce((best, cut) => (cut.cost < best.cost ? cut : best));
    return [start, start + head, end - tail, end];
  };
  const known = new Map<string, Shortening>();
  return (name) => known.get(name) ?? (known.size < cores.length ? known.set(name, shorten(name)).get(name)! : shorten(name));
}

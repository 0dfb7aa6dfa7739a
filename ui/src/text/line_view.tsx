// Safely renders part of a line with its terminal colours, highlighted matches, and names for invisible characters.

import type { ComponentChild, JSX } from "preact";
import { runsOf } from "./ansi.ts";
import { pieces } from "./visible.ts";

// Returns ranges of `text` that begin between `from` and `to`, in order, each with a function that wraps its content.
export type Decorator = (text: string, from: number, to: number) => { from: number; to: number; wrap: (content: JSX.Element) => JSX.Element }[];

interface Part {
  text: string;
  from?: number; // By default, the whole text is shown.
  to?: number;
  ranges?: readonly number[]; // The ranges to highlight, as offsets in the whole text.
  broken?: boolean; // If true, newlines break the line, as in a stack trace. Otherwise they appear as symbols.
  decorate?: Decorator;
}

const decoratedMax = 500; // Each decorated range of a coloured text requires another pass over that text.

export function LineText({ decorate, ...part }: Part): JSX.Element {
  if (!decorate) return styled(part);
  const { text, to = text.length } = part;
  let at = part.from ?? 0;
  const next = (end: number) => styled({ ...part, from: at, to: (at = Math.min(end, to)) });
  return <>{decorate(text, at, to).slice(0, decoratedMax).flatMap((range) => [next(range.from), range.wrap(next(range.to))])}{next(to)}</>;
}

function styled(part: Part): JSX.Element {
  const { text, from = 0, to = text.length, ranges = [], broken = false } = part;
  const feed = broken ? "\n" : <span class="feed">↵ </span>;
  const marked = (a: number, b: number) => withMarks(text, a, b, ranges, feed);
  const runs = runsOf(text);
  if (!runs) return <>{marked(from, to)}</>;
  const out: ComponentChild[] = [];
  for (const run of runs) {
    const [a, b] = [Math.max(run.from, from), Math.min(run.to, to)];
    if (a >= b) continue;
    const inside = marked(a, b);
    out.push(run.style === "" ? inside : <span class={`ansi ${run.style}`}>{inside}</span>);
  }
  return <>{out}</>;
}

function withMarks(
  text: string,
  from: number,
  to: number,
  ranges: readonly number[],
  feed: ComponentChild,
): ComponentChild[] {
  const out: ComponentChild[] = [];
  const shown = (a: number, b: number) => named(text.slice(a, b), feed);
  let at = from;
  for (let i = 0; i < ranges.length && at < to; i += 2) {
    const start = Math.max(ranges[i]!, at);
    const end = Math.min(ranges[i + 1]!, to);
    if (end <= start) continue;
    out.push(...shown(at, start), <mark>{shown(start, end)}</mark>);
    at = end;
  }
  out.push(...shown(at, to));
  return out;
}

function named(text: string, feed: ComponentChild): ComponentChild[] {
  const piece = (part: string) =>
    pieces(part).map((p) => (p.named ? <span class="named">{p.text}</span> : p.text));
  return text.split("\n").flatMap((part, i) => (i === 0 ? piece(part) : [feed, ...piece(part)]));
}

// Adjusts an offset so that it does not split a surrogate pair.
export function cut(text: string, at: number): number {
  const c = text.charCodeAt(at);
  const before = text.charCodeAt(at - 1);
  return c >= 0xdc00 && c <= 0xdfff && before >= 0xd800 && before <= 0xdbff ? at - 1 : at;
}

// A text that is put together from pieces of a line. It remembers where each piece came from, so that the line's
// matches can be marked in it.

import type { Field, Span } from "./field.ts";
import { unescaped } from "./fields.ts";
import { union } from "./ranges.ts";

interface Piece {
  source: Span; // in the line
  at: number; // in the excerpt
  length: number;
}

const jsonEscape = /\\(?:u[\da-fA-F]{4}|.)/g;
const pairEscape = /\\./g;

export class Excerpt {
  text = "";
  private readonly pieces: Piece[] = [];

  constructor(private readonly line: string) {}

  // Text that is not in the line.
  add(text: string): this {
    this.text += text;
    return this;
  }
  // Separates what follows from what is there, if anything is.
  space(): this {
    return this.text === "" ? this : this.add(" ");
  }

  // A span of the line, or `shown` in its place.
  copy(source: Span, shown = this.line.slice(...source)): this {
    if (shown !== "") this.pieces.push({ source, at: this.text.length, length: shown.length });
    return this.add(shown);
  }

  // A field's value, without its escapes.
  value({ value, written, format }: Field): this {
    const [from, to] = written;
    if (value === null || value.length === to - from) return this.copy(written);
    let at = from;
    for (const found of this.line.slice(from, to).matchAll(format === "json" ? jsonEscape : pairEscape)) {
      const begin = from + found.index;
      this.copy([at, begin]);
      at = begin + found[0].length;
      this.copy([begin, at], unescaped(found[0], format));
    }
    return this.copy([at, to]);
  }

  // name=value, in quotes if it has spaces.
  field(field: Field): this {
    const { keys, written, value, name } = field;
    const quote = value === "" || /\s/.test(value ?? "") ? '"' : "";
    keys.forEach((key, i) => this.add(i > 0 ? "." : "").copy(key));
    const gap = [keys.at(-1)?.[1] ?? 0, written[0]] as const;
    if (keys.length === 0) this.add(`${name}=${quote}`);
    else if (/^"?\s*[:=]\s*"?$/.test(this.line.slice(...gap))) this.copy(gap, `=${quote}`);
    else this.add(`=${quote}`); // an element of an array
    return this.value(field).add(quote);
  }

  // The line's marks, as offsets in this text. A piece that was replaced is marked as a whole.
  marks(ofLine: readonly number[]): readonly number[] {
    const out: number[] = [];
    for (const { source, at, length } of this.pieces) {
      const copied = length === source[1] - source[0];
      for (let i = 0; i < ofLine.length && ofLine[i]! < source[1]; i += 2) {
        const [from, to] = [Math.max(ofLine[i]!, source[0]), Math.min(ofLine[i + 1]!, source[1])];
        if (from < to) out.push(...(copied ? [at + from - source[0], at + to - source[0]] : [at, at + length]));
      }
    }
    return union(out.slice(0, 2), out.slice(2)); // joins those that touch
  }
}

// Loaded lines in the order of a column. A node only sorts by time, so this is done in the page.

import { quantityOf } from "../text/quantity.ts";
import { valueOf } from "./line_values.ts";
import type { Line } from "./lines.ts";

export interface Sort {
  name: string;
  descending: boolean;
}

// A click on a heading sorts by it, the largest first; the next one reverses that; the third returns to time.
export function nextSort(sort: Sort | undefined, name: string): Sort | undefined {
  if (sort?.name !== name) return { name, descending: true };
  return sort.descending ? { name, descending: false } : undefined;
}

// Quantities come before texts, and lines without a value last, in both directions. Equal lines stay in order of time.
export function sorted(lines: readonly Line[], { name, descending }: Sort): Line[] {
  const sign = descending ? -1 : 1;
  const { compare } = new Intl.Collator(undefined, { numeric: true });
  const keyed = lines.map((line) => keyOf(line, name));
  keyed.sort((a, b) => a.kind - b.kind || sign * (a.kind === 0 ? a.amount - b.amount : compare(a.text, b.text)));
  return keyed.map((k) => k.line);
}

interface Key {
  line: Line;
  name: string;
  kind: number; // 0: a quantity, 1: a text, 2: no value
  text: string;
  amount: number;
}

const lastKeys = new WeakMap<Line, Key>(); // the lines are sorted again for each batch that is loaded

function keyOf(line: Line, name: string): Key {
  const known = lastKeys.get(line);
  if (known?.name === name) return known;
  const text = valueOf(line, name);
  const amount = name === "level" ? gravityOf(text) : quantityOf(text);
  const key = { line, name, text, amount, kind: text === "" ? 2 : Number.isNaN(amount) ? 1 : 0 };
  lastKeys.set(line, key);
  return key;
}

function gravityOf(level: string): number {
  return ["trace", "debug", "info", "warn", "error", "fatal"].indexOf(level) + 1 || NaN;
}

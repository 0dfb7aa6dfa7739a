// How wide the columns must be for the lines that have been loaded. Widths only grow, so that columns do not flicker
// while lines arrive.

import { serviceField } from "../../node/record.ts";
import { knownValue, valueOf } from "../../state/line_values.ts";
import type { Line } from "../../state/lines.ts";
import { fieldsOf } from "../../text/fields.ts";
import { withoutCr } from "../../text/visible.ts";

export const leading = ["level", serviceField, "host", "topic"]; // columns that appear by themselves
const sampled = 60; // of the lines that are new, for columns that need their text

export class Widths {
  private readonly widths = new Map<string, number>(); // characters
  private readonly firstValues = new Map<string, string>();
  private readonly differing = new Set<string>();
  private readonly seen = new WeakMap<object, number>(); // the highest key of each list
  private hasOwnTopics = false; // that say more than the service

  constructor(private readonly chosen: readonly string[]) {}

  of(name: string): number {
    return this.widths.get(name) ?? 0;
  }

  // A level or service is worth a column if any line has one; a host or topic if the lines differ in it.
  isWorthShowing(name: string): boolean {
    if (this.chosen.includes(name)) return true;
    if (name === "level" || name === serviceField) return this.of(name) > 0;
    return this.differing.has(name) && (name === "host" || this.hasOwnTopics);
  }

  // Takes in the lines that are new in this list.
  see(list: { all: readonly Line[] }): void {
    const known = this.seen.get(list) ?? -1;
    const fresh = list.all.filter((line) => line.key > known);
    this.seen.set(list, fresh.reduce((key, line) => Math.max(key, line.key), known));
    const every = Math.ceil(fresh.length / sampled);
    fresh.forEach((line, i) => {
      this.hasOwnTopics ||= line.topic !== "default" && line.topic !== line.service;
      for (const name of leading) this.note(name, knownValue(line, name) ?? "");
      if (this.chosen.length === 0 || i % every !== 0) return;
      const fields = fieldsOf(withoutCr(line.line));
      for (const name of this.chosen) this.note(name, valueOf(line, name, fields));
    });
  }

  private note(name: string, value: string): void {
    const first = this.firstValues.get(name);
    if (first === value) return;
    if (first === undefined) this.firstValues.set(name, value);
    else this.differing.add(name);
    this.widths.set(name, Math.max(this.of(name), widthOf(value)));
  }
}

// How many characters from the start of `text` surely fit into `width`.
export function fitting(text: string, width: number): number {
  const start = text.slice(0, width);
  return Math.max(Math.floor(width / 2), width - (widthOf(start) - start.length));
}

// Chinese characters take two places.
export function widthOf(text: string): number {
  return text.length + (text.slice(0, 100).match(/[\u2e80-\ud7ff\uff00-\uff60]/g)?.length ?? 0);
}

// Computes the column widths that the loaded lines need. Widths never shrink, so that the columns do not flicker
// while lines arrive.

import { serviceField } from "../../node/record.ts";
import { knownValue, valueOf } from "../../state/line_values.ts";
import type { Line } from "../../state/lines.ts";
import { fieldsOf } from "../../text/fields.ts";
import { withoutCr } from "../../text/visible.ts";

export const podLabels = ["pod", "pod_name", "k8s.pod.name", "k8s_pod_name", "kubernetes.pod.name", "kubernetes.pod_name"];
export const leading = ["level", serviceField, ...podLabels, "host", "topic"]; // These columns appear automatically.
const sampled = 60; // The number of new lines to sample for columns whose values require parsing the text.

export class Widths {
  private readonly widths = new Map<string, number>(); // characters
  private readonly firstValues = new Map<string, string>();
  private readonly differing = new Set<string>();
  private readonly seen = new WeakMap<object, number>(); // The highest line key seen so far in each list.
  private hasOwnTopics = false; // True if a line's topic is neither "default" nor its service name.
  private hasOwnHosts = false; // True if a line has no pod. Otherwise, the pod replaces the host.

  constructor(private readonly chosen: readonly string[]) {}

  of(name: string): number {
    return this.widths.get(name) ?? 0;
  }

  // The level, service and pod appear if any line has a value. The host and topic appear if values differ.
  isWorthShowing(name: string): boolean {
    if (this.chosen.includes(name)) return true;
    if (name !== "host" && name !== "topic") return this.of(name) > 0;
    return this.differing.has(name) && (name === "host" ? this.hasOwnHosts : this.hasOwnTopics);
  }

  // Updates the widths from the lines in this list that have not been seen yet.
  see(list: { all: readonly Line[] }): void {
    const known = this.seen.get(list) ?? -1;
    const fresh = list.all.filter((line) => line.key > known);
    this.seen.set(list, fresh.reduce((key, line) => Math.max(key, line.key), known));
    const every = Math.ceil(fresh.length / sampled);
    fresh.forEach((line, i) => {
      this.hasOwnTopics ||= line.topic !== "default" && line.topic !== line.service;
      this.hasOwnHosts ||= !podLabels.some((name) => knownValue(line, name));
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

// Returns the number of leading characters of `text` that are guaranteed to fit in `width`.
export function fitting(text: string, width: number): number {
  const start = text.slice(0, width);
  return Math.max(Math.floor(width / 2), width - (widthOf(start) - start.length));
}

// Returns the display width of the text. Chinese characters count as two columns.
export function widthOf(text: string): number {
  return text.length + (text.slice(0, 100).match(/[\u2e80-\ud7ff\uff00-\uff60]/g)?.length ?? 0);
}

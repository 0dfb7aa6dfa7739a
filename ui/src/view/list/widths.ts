// Computes the column widths that the loaded lines need. Widths never shrink, so that the columns do not flicker
// while lines arrive.

import { serviceField } from "../../node/record.ts";
import { knownValue, valueOf } from "../../state/line_values.ts";
import type { Line } from "../../state/lines.ts";
import { fieldsOf } from "../../text/fields.ts";
import { afterService, coresOf, shortener, widthOf, type Shortener } from "../../text/short_names.ts";
import { withoutCr } from "../../text/visible.ts";

export const podLabels = ["pod", "pod_name", "k8s.pod.name", "k8s_pod_name", "kubernetes.pod.name", "kubernetes.pod_name"];
export const leading = ["level", serviceField, ...podLabels, "host", "topic"]; // These columns appear automatically.
const sampled = 60; // The number of new lines to sample for columns whose values require parsing the text.
const valuesMax = 1000; // The number of distinct values per column that are compared when a value is shortened.
export const cellChars = 200;

export class Widths {
  private readonly widths = new Map<string, number>(); // characters
  private readonly values = new Map<string, Set<string>>();
  private readonly shorteners = new Map<string, [key: string, shorten: Shortener]>(); // The last one for each column.
  private readonly seen = new WeakMap<object, number>(); // The highest line key seen so far in each list.
  private readonly pods = new Map<string, string>(); // The pod that each service and shortened pod name stand for.
  private services = { distinct: 0, coreOf: coresOf([]), width: 0 };
  private hasAlikePods = false; // True if some pods differ only in the words before their service's name.
  private hasOwnTopics = false; // True if a line's topic is neither "default" nor its service name.
  private hasOwnHosts = false; // True if a line has no pod. Otherwise, the pod replaces the host.

  constructor(private readonly chosen: readonly string[]) {}

  of(name: string): number {
    return name === serviceField ? this.serviceNames().width : (this.widths.get(name) ?? 0);
  }

  // Returns the number of leading characters that a cell omits, because they repeat the row's service.
  repeated(name: string, value: string, { service = "" }: Line): number {
    if (!podLabels.includes(name) || this.chosen.includes(name) || (this.hasAlikePods && !value.startsWith(service))) return 0;
    return afterService(value, service);
  }

  private serviceNames() {
    const names = this.values.get(serviceField) ?? new Set<string>();
    if (names.size !== this.services.distinct) {
      const coreOf = coresOf(names);
      this.services = { distinct: names.size, coreOf, width: Math.max(...[...names].map((name) => widthOf(name.slice(...coreOf(name))))) };
    }
    return this.services;
  }

  distinct(name: string): number {
    return this.values.get(name)?.size ?? 0;
  }

  shortener(name: string, width: number): Shortener {
    const key = `${width} ${this.distinct(name)}`;
    const coreOf = name === serviceField ? this.serviceNames().coreOf : undefined;
    if (this.shorteners.get(name)?.[0] !== key) this.shorteners.set(name, [key, shortener(this.values.get(name) ?? [], width, coreOf)]);
    return this.shorteners.get(name)![1];
  }

  // The level, service and pod appear if any line has a value. The host and topic appear if values differ.
  isWorthShowing(name: string): boolean {
    if (this.chosen.includes(name)) return true;
    if (name !== "host" && name !== "topic") return this.of(name) > 0;
    return this.distinct(name) > 1 && (name === "host" ? this.hasOwnHosts : this.hasOwnTopics);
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
      for (const name of leading) this.note(name, this.ownPart(name, line));
      if (this.chosen.length === 0 || i % every !== 0) return;
      const fields = fieldsOf(withoutCr(line.line));
      for (const name of this.chosen) this.note(name, valueOf(line, name, fields));
    });
  }

  private ownPart(name: string, line: Line): string {
    const value = knownValue(line, name) ?? "";
    const start = this.repeated(name, value, line);
    if (start > 0 && this.pods.size < valuesMax) {
      const key = `${line.service} ${value.slice(start)}`;
      this.hasAlikePods ||= !value.startsWith(line.service!) && (this.pods.get(key) ?? value) !== value;
      this.pods.set(key, value);
    }
    return value.slice(this.repeated(name, value, line));
  }

  private note(name: string, value: string): void {
    const values = this.values.get(name) ?? new Set();
    if (values.has(value)) return;
    if (values.size < valuesMax) this.values.set(name, values.add(value.slice(0, cellChars)));
    this.widths.set(name, Math.max(this.widths.get(name) ?? 0, widthOf(value)));
  }
}

// Returns the number of leading characters of `text` that are guaranteed to fit in `width`.
export function fitting(text: string, width: number): number {
  const start = text.slice(0, width);
  return Math.max(Math.floor(width / 2), width - (widthOf(start) - start.length));
}

// Uses each field's most frequent values to decide whether it is numeric and whether it is useful for grouping.

import type { Field } from "../node/fields.ts";

const decimal = String.raw`\d+(\.\d+)?`;
const plainOrSize = new RegExp(String.raw`^[-+]?${decimal}(e[-+]?\d{1,2}|([kKMGT]i?)?B)?$`);
const duration = new RegExp(`^(${decimal}(ns|us|µs|ms|s|m|h|d))+$`);
const durationName = /took|duration|latency|elapsed|(^|_)(ms|millis|secs?|seconds|rtt|ttfb|delay)$|_time$/;
const amountName = /bytes|(^|_)(size|len|length|count|rows|pkts|packets|depth|usage|percent|retries|amount|price)(_|$)/;
const labelName = /(^|_)([a-z]{0,2}id|port|p|status|code|version|ts|time|timestamp|date|at|type|number|no|index|seq|hash|key)$/;
const unixTimeMin = 1e9;
const measuredPlaces = 2; // See placeOf().

export const isNumber = (value: string): boolean => plainOrSize.test(value) || duration.test(value);

// Field names that contain a quote are excluded, because they cannot be used in a function.
export function isNumeric({ name, values }: Field): boolean {
  return !name.includes('"') && values.filter((v) => isNumber(v.value)).length > values.length / 2;
}

// Returns 0 for a duration, 1 for another measurement, 2 for an unknown number, and 3 for an identifier or a timestamp.
function placeOf({ name, values }: Field): number {
  const words = name.replace(/(?<=[a-z])(?=[A-Z])|[.-]/g, "_").toLowerCase();
  const numbers = values.map((v) => v.value).filter(isNumber);
  if (numbers.every((n) => Number(n) >= unixTimeMin) && !amountName.test(words)) return 3;
  if (durationName.test(words)) return 0;
  if (labelName.test(words)) return 3;
  const most = (kind: RegExp) => numbers.filter((n) => kind.test(n)).length > numbers.length / 2;
  const varies = numbers.length > 2; // A number that hardly varies is usually a setting.
  return most(duration) ? 0 : most(/B$/) || (varies && (amountName.test(words) || most(/\./))) ? 1 : 2;
}

const ranked = (all: readonly Field[]) => all.filter(isNumeric).sort((a, b) => placeOf(a) - placeOf(b) || b.lines - a.lines);

// Returns the numeric fields, with durations first and identifiers such as IDs last.
export const numericFields = (all: readonly Field[]): string[] => ranked(all).map((f) => f.name);

// Returns true if a field's name or values show that it measures something, so that its statistics have a meaning.
export const hasMeasurement = (all: readonly Field[]): boolean => all.some((f) => isNumeric(f) && placeOf(f) < measuredPlaces);

const usualGroups = ["path", "route", "endpoint", "url", "host", "service", "status", "version", "method", "topic"];

// Returns the fields to group by, with common choices first, followed by fields that have a few dominant values.
export function groupingFields(all: readonly Field[], measured = ""): string[] {
  const place = ({ name, lines, values }: Field) => {
    const usual = usualGroups.indexOf(name.split(".").at(-1)!);
    const hasFew = values.length > 1 && values.slice(0, 10).reduce((n, v) => n + v.lines, 0) >= 0.8 * lines;
    return usual >= 0 ? usual : usualGroups.length + (hasFew ? 0 : 1);
  };
  return all.filter((f) => f.name !== measured).sort((a, b) => place(a) - place(b)).map((f) => f.name);
}

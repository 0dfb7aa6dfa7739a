// Finds the field values whose frequency differs most between the matching lines and a baseline.

import { askCounted, type Counted } from "../node/counted.ts";
import { readSample, readTally, type Field, type Value } from "../node/fields.ts";
import { ask } from "../search/ask.ts";
import type { Baseline } from "../search/baselines.ts";
import { quoted } from "../search/condition.ts";
import { fixed, type Range } from "../search/range.ts";
import { questionOf } from "../search/question.ts";
import { asksForAll, emptySearch, type Search } from "../search/search.ts";
import { hexId } from "../text/ids.ts";
import type { Counter } from "./counted.ts";
import { alreadyParsed } from "./parsing.ts";
import { filtersOf, fixes, mayFollow, type Filter } from "./restated.ts";

export interface Difference {
  name: string;
  value: string;
  share: number; // from 0 to 1
  otherShare: number;
}

export interface Differences {
  rows: Difference[]; // Sorted with the largest difference first.
  ofRequests: Difference[]; // The same for fields that occur only in other lines of the same requests.
  baseline: Baseline; // The baseline that was used.
  lines: number;
  otherLines: number;
  hidden: string[]; // The fields whose differences merely restate the search.
  skipped: string[]; // The fields that were not compared because of `fieldsMax`.
}

interface Tally {
  total: number;
  values: readonly Value[];
}

const fieldsMax = 24; // Each field requires two count requests.
const valuesMax = 1000; // Any value beyond this many occurs in less than 0.1% of the lines.
const requestFieldsMax = 8;
const requestId = /(^|[._-])(trace|req|request|correlation)[._-]?id$/i;
const rowsOfField = 3;
const rare = { lines: 5, share: 0.05 }; // A value below both limits, such as the ID of one request, is not reported.
const leastGap = 0.02;
const leastDeviations = 3.5; // In standard deviations. Among hundreds of values, smaller ones occur by chance.

const opaque = new RegExp(String.raw`${hexId}|^(?=.*\d.*\d)(?=.*[a-z])(?=.*[A-Z])[\da-zA-Z]{16,}$`);

// A program that prints an object as "Trip(stops=[a, b], id=7)" yields values such as "[a", which mean nothing.
const isFragment = (value: string) => !/\s/.test(value) && value.split(/[([{]/).length !== value.split(/[)\]}]/).length;

// Under-represented values get less weight, because they mostly just mirror the over-represented values. So do IDs,
// which tell the reader little, although one tenant's ID can be the cause.
const weight = ({ value, share, otherShare }: Difference) => Math.max(share - otherShare, (otherShare - share) / 4) / (opaque.test(value) ? 5 : 1);
const byWeight = (a: Difference, b: Difference) => weight(b) - weight(a);

export function differencesOf(name: string, own: Tally, other: Tally, includesOwn: boolean): Difference[] {
  const byValue = ({ values }: Tally) => new Map(values.map((v) => [v.value, v.lines]));
  const [here, there] = [byValue(own), byValue(other)];
  const others = other.total - (includesOwn ? own.total : 0);
  const rows = [...new Set([...here.keys(), ...there.keys()])].filter((value) => !isFragment(value)).flatMap((value) => {
    const k = here.get(value) ?? 0;
    const otherK = Math.max(0, (there.get(value) ?? 0) - (includesOwn ? k : 0));
    const [share, otherShare, both] = [k / own.total, otherK / others, (k + otherK) / (own.total + others)];
    const oneLine = 1 / own.total + 1 / others;
    const chance = oneLine + leastDeviations * Math.sqrt(both * (1 - both) * oneLine);
    if (Math.max(k, otherK) < rare.lines && Math.max(share, otherShare) < rare.share) return [];
    return Math.abs(share - otherShare) > Math.max(leastGap, chance) ? [{ name, value, share, otherShare }] : [];
  });
  return rows.sort(byWeight).slice(0, rowsOfField);
}

// Skips fields whose values rarely repeat, such as IDs and measurements, and fields that are named after an ID.
function worthCounting(fields: readonly Field[]): string[] {
  const top = (f: Field) => f.values[0]?.lines ?? 0;
  const isMeaningful = ({ name, values }: Field) => !opaque.test(name) && !values.every((v) => isFragment(v.value));
  return fields.filter((f) => top(f) > Math.max(1, 0.01 * f.lines) && isMeaningful(f)).sort((a, b) => top(b) - top(a)).map((f) => f.name);
}

const onlyValue = (of?: Tally) => (of?.values.length === 1 && of.values[0]!.lines === of.total ? of.values[0]!.value : undefined);

// Returns true if one filter alone leaves the field with a single value, as a pod does with its namespace.
async function follows(own: Field & Tally, filters: readonly Filter[], s: Search, range: Range, stale: AbortSignal): Promise<boolean> {
  if (onlyValue(own) === undefined) return false;
  for (const { alone } of filters.filter((f) => mayFollow(f, own.name))) {
    if (questionOf(alone) === questionOf(s) || onlyValue((await tally(own.name, alone, range, stale)).value) !== undefined) return true;
  }
  return false;
}

// Returns true if the field has the same values as a filtered field, as `upstream_status` often has with `status`.
function isCopy(name: string, filters: readonly Filter[], sample: readonly Field[]): boolean {
  const valuesOf = (field: string) => JSON.stringify(sample.find((f) => f.name === field)?.values);
  return filters.some((f) => !f.excludes && valuesOf(f.name) === valuesOf(name));
}

// Returns true if the field's only value contains a word that was searched for.
function hasSearchedWord(own: Tally, { differing = [] }: Baseline): boolean {
  const words = differing.flatMap(({ kind, text, term }) => (kind === "and" ? text : !term?.negated && term?.value) || []);
  return words.some((word) => onlyValue(own)?.toLowerCase().includes(word.toLowerCase()));
}

function tally(name: string, of: Search, { from, to }: Range, stale: AbortSignal): Promise<Counted<Field & Tally>> {
  const times = { from: new Date(from).toISOString(), to: new Date(to).toISOString() };
  return askCounted(ask("fields", of, { ...times, name, limit: String(valuesMax) }), readTally, stale);
}

// The telling field is often logged by another service. For example, a slow backend does not know the request's path.
// This function follows the request IDs in the sample, and compares the lines that it finds with all other lines that
// have the same field.
async function ofRequests(fields: readonly Field[], range: Range, stale: AbortSignal): Promise<Counted<Difference[]>> {
  const ids = fields.find((f) => requestId.test(f.name))?.values.filter((v) => v.value.length >= 8) ?? [];
  if (ids.length < 3) return { state: "done", value: [] }; // Fewer requests cannot show a significant difference.
  const all: Search = { ...emptySearch, window: "absolute", from: new Date(range.from).toISOString(), to: new Date(range.to).toISOString() };
  const sample = await askCounted(ask("fields", { ...all, typed: ids.map((v) => quoted(v.value)).join(" OR ") }), readSample, stale);
  const isTypical = (f: Field) => f.values[0]!.lines > Math.max(ids.length, f.lines) / 2;
  const further = sample.value?.fields.filter((f) => f.values.length > 0 && isTypical(f) && !fields.some(({ name }) => name === f.name));
  const rows: Difference[] = [];
  let { coverage } = sample;
  for (const { name, lines, values } of further?.slice(0, requestFieldsMax) ?? []) {
    const other = await tally(name, all, range, stale);
    if (other.state !== "done") return { ...other, value: undefined };
    if (other.coverage?.state === "partial") coverage = other.coverage;
    const found = differencesOf(name, { total: lines, values }, { ...other.value!, total: other.value!.lines }, true);
    rows.push(...found.filter((row) => row.value === values[0]!.value));
  }
  return { ...sample, coverage, value: rows.sort(byWeight) };
}

// Finds the field names in the newest lines, then counts each field in all lines of both the search and the baseline.
// The first of the baselines that has any lines is used.
export const countDifferences = (baselinesAt: (range: Range) => Baseline[]): Counter<Differences> => async (s, range, stale, show) => {
  const sample = await askCounted(ask("fields", s, fixed(s, range)), readSample, stale);
  if (!sample.value) return { ...sample, value: undefined };
  const names = worthCounting(sample.value.fields);
  const baselines = baselinesAt(range);
  let value: Differences = { rows: [], ofRequests: [], baseline: baselines[0]!, lines: 0, otherLines: 0, hidden: [], skipped: names.splice(fieldsMax) };
  let { coverage } = sample;
  for (const baseline of baselines) {
    const filters = filtersOf(s, alreadyParsed(s)?.terms ?? [], baseline.differing ?? []);
    for (const name of names.length > 0 ? names : ["topic"]) {
      const both = await Promise.all([tally(name, s, range, stale), tally(name, baseline.search, baseline.range, stale)]);
      const failed = both.find((c) => c.state !== "done");
      if (failed) return { ...failed, value: undefined };
      coverage = both.find((c) => c.coverage?.state === "partial")?.coverage ?? coverage;
      const [own, other] = [both[0].value!, both[1].value!];
      const otherLines = other.total - (baseline.includesOwn ? own.total : 0);
      if (own.total === 0) return { state: "done", value, coverage };
      if (otherLines <= 0) break;
      // A filter that excludes values is the reason why they occur on only one side.
      const isFiltered = filters.some((f) => f.excludes && f.name === name);
      const found = differencesOf(name, own, other, baseline.includesOwn).filter((d) => !isFiltered || d.share * d.otherShare > 0);
      const isFixed = filters.some((f) => fixes(f, name)) || isCopy(name, filters, sample.value.fields) || hasSearchedWord(own, baseline);
      value = { ...value, baseline, lines: own.total, otherLines };
      if (found.length > 0 && (isFixed || (await follows(own, filters, s, range, stale)))) value.hidden = [...value.hidden, name];
      else value.rows = [...value.rows, ...found].sort(byWeight);
      show?.({ state: "counting", value });
    }
    if (value.otherLines > 0) break;
  }
  if (asksForAll(s)) return { state: "done", value, coverage };
  const related = await ofRequests(sample.value.fields, range, stale);
  if (related.coverage?.state === "partial") coverage = related.coverage;
  return { ...related, value: { ...value, ofRequests: related.value ?? [] }, coverage };
};

// Loads the fields of the matching lines and their most frequent values. The counts are first estimated from a
// sample, and expanded fields are then counted in all lines. A node counts labels without reading any text.

import { computed, signal, type ReadonlySignal } from "@preact/signals";
import { sleep, until } from "../base/wait.ts";
import { askLabels, readField, readSample, type Field, type Label, type Sample } from "../node/fields.ts";
import { sum, type Histogram } from "../node/histogram.ts";
import { readProgress } from "../node/progress.ts";
import { serviceField } from "../node/record.ts";
import { ask } from "../search/ask.ts";
import { chipsOf, withChips } from "../search/chips.ts";
import { isInternal } from "../search/completion.ts";
import { withoutChoice } from "../search/chosen.ts";
import { fixed, type Range } from "../search/range.ts";
import { asksForAll, type Search } from "../search/search.ts";
import { cutOff, histogram } from "./histogram.ts";
import { alreadyParsed } from "./parsing.ts";
import { keepCounting } from "./recount.ts";
import type { Results } from "./results.ts";
import { settings } from "./settings.ts";
import { spreadSample } from "./spread_sample.ts";

const valuesMax = "500"; // The maximum number of values to count per field.
const spreadPatienceMs = 1000; // After this time, the newest lines stand in for a sample of the whole range.

const sampled = signal<Sample | undefined>(undefined);
const labels = signal<readonly Label[]>([]); // This includes labels that are not in the sample.
const counted = signal<ReadonlyMap<string, Field>>(new Map());
const waited = signal<readonly { name: string }[]>([]); // One entry for each running or queued count.
export const summarised = signal<Results | undefined>(undefined); // The search whose sample is being shown.

// The number of lines that the estimates are based on, or 0 if the sample included every line.
export const sampledLines = computed(() => (sampled.value?.fields.some((f) => !f.exact) ? sampled.value.lines : 0));

export const sampledFields = computed(() => sampled.value?.fields ?? []);

// The names of the fields that are currently being counted.
export const beingCounted: ReadonlySignal<ReadonlySet<string>> = computed(() => {
  const byBars = cutOff.value ? [] : overTime(histogram.value).filter((f) => !f.exact);
  return new Set([...waited.value, ...byBars].map((f) => f.name));
});

// A field is counted without the search's filter on that field, so that the user can select additional values.
function searchToCount(s: Search, name: string): Search {
  const terms = alreadyParsed(s)?.terms ?? [];
  const chips = chipsOf(s, terms);
  const others = withoutChoice(chips, name);
  return others.length < chips.length ? withChips(s, terms, others) : s;
}

const isChosen = (of: Results | undefined, name: string) => of !== undefined && searchToCount(of.search, name) !== of.search;

// The sample does not include service names, and it omits unselected values if the search filters on the field.
const isSampled = (of: Results | undefined, name: string) => name !== serviceField && !isChosen(of, name);

const isCountedByBars = (of: Results | undefined, name: string) =>
  (name === "topic" || (name === "level" && settings.value.bars)) && !isChosen(of, name);

// Returns true if the field's counts will remain estimated or incomplete unless the user requests another count.
export function needsCount({ name, exact, soFar }: Field): boolean {
  if (exact || soFar === false || beingCounted.value.has(name)) return false;
  return cutOff.value || !isCountedByBars(summarised.value, name);
}

// Exact counts replace the sample's estimates, but an unfinished count never replaces a sample that covered all
// lines.
export const fields = computed<readonly Field[]>(() => {
  const all = new Map(sampledFields.value.map((f) => [f.name, f]));
  for (const { name } of labels.value) if (!all.has(name) && !isInternal(name)) all.set(name, { name, lines: 0, values: [], exact: false });
  for (const count of [...overTime(histogram.value), ...counted.value.values()]) {
    const known = all.get(count.name);
    if (!isSampled(summarised.value, count.name)) all.set(count.name, count);
    else if (count.exact || (count.lines > 0 && !known?.exact)) all.set(count.name, { ...known, soFar: false, ...count });
  }
  return [...all.values()];
});

// Returns the fields that lines can be grouped by. They include "service" if the lines come from several services.
export const groupableFields = computed<readonly Field[]>(() => {
  const all = fields.value;
  const services = [sampled.value?.service, all.find((f) => f.name === serviceField)].find((f) => f && f.values.length > 1);
  if (!services || all.some((f) => f.name === "service")) return all;
  return [...all.filter((f) => f.name !== serviceField), { ...services, name: "service" }];
});

// Returns true if the field cannot tell the lines apart. The sample may have only one value of a label that has
// several. If just one line matches, its fields are kept because they describe that line.
export function hasOneValue({ name, values, lines, exact }: Field): boolean {
  const distinct = labels.value.find((label) => label.name === name)?.values;
  if (distinct && !exact && values.length < 2) return distinct === 1;
  return values.length === 1 && values[0]!.lines >= lines && sampled.value?.lines !== 1;
}

let asked: Results | undefined;
let over = new AbortController();

// The previous search's fields stay on screen until the new ones arrive.
export async function summarise(of: Results): Promise<void> {
  if (asked === of) return;
  over.abort();
  asked = of;
  // Selectable values stay on screen without their counts until they have been counted again.
  const staying = fields.value.filter((f) => !isSampled(of, f.name)).map(uncounted);
  over = new AbortController();
  const { signal } = over;
  await until(() => of.range.value !== undefined, signal);
  if (signal.aborted) return;
  const times = fixed(of.search, of.range.value);
  let sample: Sample | undefined;
  await readProgress(ask("fields", of.search, times), signal, (answer) => (sample = readSample(answer)));
  const isPartial = sample?.fields.some((f) => !f.exact);
  const spread = isPartial && spreadSample(of, signal).then((better) => (sample = { ...sample!, ...better }));
  if (spread) await Promise.race([spread, sleep(spreadPatienceMs, signal)]);
  if (signal.aborted) return;
  counted.value = new Map(staying.map((f) => [f.name, f]));
  labels.value = [];
  sampled.value = sample;
  summarised.value = of;
  if (!spread) return;
  await spread;
  if (signal.aborted) return;
  sampled.value = sample;
  if (!asksForAll(of.search)) return;
  const found = await askLabels({ from: of.search.from, to: of.search.to || "now", ...times }, signal);
  if (!signal.aborted) labels.value = found;
}

function uncounted({ name, values }: Field): Field {
  return { name, lines: 0, values: values.map(({ value }) => ({ value, lines: 0 })), exact: false };
}

// Counts these fields one at a time after the lines are shown. A live view recounts them until `stale` is aborted.
export async function countFields(of: Results, names: readonly string[], stale: AbortSignal): Promise<void> {
  const own = names.filter((name) => !isCountedByBars(of, name));
  const due = own.map(markWaiting);
  await until(() => of.isAborted || (summarised.value === of && of.phase.value !== "searching"), stale);
  const isKnown = (name: string) => (sampledLines.value === 0 && isSampled(of, name)) || counted.value.get(name)?.soFar === false;
  const countAll = async (range: Range) => {
    const isFirst = range === of.range.value;
    for (const [i, name] of own.entries()) {
      if (!stale.aborted && !(isFirst && isKnown(name))) await count(of, name, range, stale);
      due[i]!();
    }
  };
  if (!of.isAborted) await keepCounting(of, stale, countAll);
  for (const done of due) done();
}

// Counts a field at the user's request, after a count has failed or the search was stopped.
export async function countValues(name: string): Promise<void> {
  const done = markWaiting(name);
  if (asked) await count(asked, name, asked.range.value, over.signal);
  done();
}

// Marks a field as being counted, and returns a function that clears the mark.
function markWaiting(name: string): () => void {
  const entry = { name };
  waited.value = [...waited.value, entry];
  return () => void (waited.value = waited.value.filter((e) => e !== entry));
}

async function count({ search }: Results, name: string, range: Range | undefined, stale: AbortSignal): Promise<void> {
  const isRepeated = counted.value.get(name)?.soFar === false; // A recount keeps the old numbers until it finishes.
  const url = ask("fields", searchToCount(search, name), { ...fixed(search, range), name, limit: valuesMax, progress: "1" });
  await readProgress(url, stale, (answer) => {
    const field = readField(answer);
    if (!field || stale.aborted || (field.soFar && (isRepeated || field.lines === 0))) return;
    counted.value = new Map(counted.value).set(name, { ...field, name });
  });
}

// Extracts the counts by topic and level that the histogram already contains.
function overTime(h: Histogram | undefined): Field[] {
  if (!h) return [];
  const exact = h.total !== undefined;
  const field = (name: string, lines: [string, number][]): Field => {
    const values = lines.flatMap(([value, n]) => (value && n ? [{ value, lines: n }] : []));
    values.sort((a, b) => b.lines - a.lines);
    return { name, lines: sum(values.map((v) => v.lines)), values, exact, soFar: !exact };
  };
  const levels = Object.entries(h.levels ?? {}).map(([level, counts]): [string, number] => [level, sum(counts)]);
  return [field("topic", Object.entries(h.topics)), ...(h.levels ? [field("level", levels)] : [])];
}

// Samples the fields of lines from several parts of the time range. A node samples only the newest matching lines, which
// may all belong to one burst.

import { until } from "../base/wait.ts";
import { askCounted } from "../node/counted.ts";
import { readSample, type Sample } from "../node/fields.ts";
import { sum } from "../node/histogram.ts";
import { ask, disksOnly } from "../search/ask.ts";
import type { Results } from "./results.ts";

// Each part begins at this share of the time before the newest line. The parts become shorter towards that line, so that
// the lines before a burst are found even if the logs cover only a small part of the range.
const partStarts = [1, 1 / 2, 1 / 16, 1 / 256];

// Returns undefined if a part could not be sampled.
export async function spreadSample(results: Results, stale: AbortSignal): Promise<Sample | undefined> {
  await until(() => !["searching", "connecting"].includes(results.phase.value), stale);
  const { from, to } = results.range.value!;
  const newest = Math.min(to, results.lines.last?.time ?? to);
  if (!(newest - from >= 1000) || results.phase.value === "stopped") return undefined;
  const starts = [...partStarts.map((share) => Math.round(newest - (newest - from) * share)), to + 1];
  const parts: Sample[] = [];
  for (const i of partStarts.keys()) {
    const times = { from: new Date(starts[i]!).toISOString(), to: new Date(starts[i + 1]! - 1).toISOString() };
    const { value } = await askCounted(ask("fields", results.search, { ...times, ...disksOnly }), readSample, stale);
    if (!value) return undefined;
    parts.push(value);
  }
  const fields = grouped(parts.flatMap((part) => part.fields), (field) => field.name).map((alike) => {
    const values = grouped(alike.flatMap((field) => field.values), (v) => v.value).map((same) => ({ value: same[0]!.value, lines: linesIn(same) }));
    return { name: alike[0]!.name, lines: linesIn(alike), values, exact: false };
  });
  return fields.length > 0 ? { fields, lines: linesIn(parts) } : undefined;
}

const linesIn = (counts: readonly { lines: number }[]) => sum(counts.map((count) => count.lines));

// Groups the counts that have the same key. The group with the most lines comes first.
function grouped<T extends { lines: number }>(counts: readonly T[], keyOf: (count: T) => string): T[][] {
  const groups = new Map<string, T[]>();
  for (const count of counts) groups.set(keyOf(count), [...(groups.get(keyOf(count)) ?? []), count]);
  return [...groups.values()].sort((a, b) => linesIn(b) - linesIn(a));
}

// Loads the "What changed?" report for a search, and builds the search that shows each finding's lines.

import { signal } from "@preact/signals";
import { until } from "../base/wait.ts";
import { askCounted, type Counted } from "../node/counted.ts";
import { readReport, type Fact, type Report } from "../node/findings.ts";
import { serviceField } from "../node/record.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { withCondition } from "../search/condition.ts";
import { fixed } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { textOf, type Term } from "../search/terms.ts";
import { withBaselines } from "./baseline.ts";
import { keepExamining, reported, shownReport } from "./examined.ts";
import { go, results } from "./page.ts";
import { alreadyParsed, parse } from "./parsing.ts";
import { rememberPattern } from "./pattern_names.ts";
import type { Results } from "./results.ts";

const leadMinMs = 300_000;

export const latestReport = signal<Report | undefined>(undefined);

// Returns the services whose events, such as deployments, preceded the findings that are on screen.
export function precedingServices(): string[] {
  return (shownReport.value && latestReport.value)?.findings.flatMap((f) => f.justBefore.map((e) => e.service)) ?? [];
}

// Waits until the lines on screen have arrived, and then requests the report.
export async function findChanges(of: Results, stale: AbortSignal): Promise<Counted<Report>> {
  await until(() => [of, results.value].every(({ phase }) => !["searching", "connecting"].includes(phase.value)), stale);
  if (["failed", "stopped"].includes(of.phase.value)) return { state: "refused" }; // The search shows the error.
  // A search from a link has not been run or parsed. If its time range is relative, it equals that of the lines on screen.
  if (!stale.aborted) of.range.value ??= results.value.range.value;
  await parse(of.search, stale);
  const { compare } = of.search.view;
  const against = compare.endsWith("d") ? compare : "before";
  const answer = await askCounted(ask("changes", of.search, { ...fixed(of.search, of.covered()), ...disksOnly, against }), readReport, stale);
  if (answer.value && !stale.aborted) answer.value = await withBaselines(answer.value, of.search, stale);
  const { findings = [], newErrors = [] } = answer.value ?? {};
  if (stale.aborted) return answer;
  latestReport.value = answer.value;
  reported.value = findings.length + newErrors.length > 0 ? of : undefined;
  return answer;
}

// The range includes the events that preceded the finding and some time before them, so that the change is visible.
function startOf({ show, justBefore = [] }: Fact): string {
  const first = Math.min(Date.parse(show.from), ...justBefore.map((e) => e.since || Infinity));
  const lead = Math.max(leadMinMs, (Date.parse(show.to) - first) / 4 || 0);
  return first ? new Date(Math.floor((first - lead) / 60_000) * 60_000).toISOString() : show.from;
}

export function linesOf(fact: Fact, { search }: Results): Search {
  const { show } = fact;
  const own = alreadyParsed(search); // The node's normalized text puts "a OR b" in parentheses.
  const isNew = ({ text }: Term) => !` ${show.search} `.includes(` ${text} `) || !text.startsWith(`${serviceField}=`);
  const typed = `${own ? textOf(own.terms.filter(isNew)) : `(${search.typed})`} ${show.search}`.trim();
  const conditions = show.extract ? withCondition(search.conditions, { kind: "extract", text: show.extract }) : search.conditions;
  const view = { ...search.view, tab: "lines" as const, sort: "" };
  return { ...search, typed, conditions, window: "absolute", from: startOf(fact), to: show.to, live: false, line: "", view };
}

export function openLines(fact: Fact, of: Results): void {
  const [, pattern] = /\b_pattern=([\w-]+)/.exec(fact.show.search) ?? [];
  if (pattern) rememberPattern(pattern, fact.pattern || fact.summary);
  const next = linesOf(fact, of);
  keepExamining(of, next);
  go(next);
}

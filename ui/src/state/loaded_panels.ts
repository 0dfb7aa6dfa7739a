// These hooks load data for the agents and alerts panels. They are separate from loaded.ts so that their code is
// fetched with those panels instead of on the initial page load.

import { sleep } from "../base/wait.ts";
import { collectInto, readAnswer } from "../node/answer.ts";
import { readCalculation } from "../node/calc.ts";
import { readDocuments, readHistory, readRefusal, type Past } from "../node/documents.ts";
import { readHistogram } from "../node/histogram.ts";
import { readProgress } from "../node/progress.ts";
import type { LogRecord } from "../node/record.ts";
import type { Notice } from "../node/said.ts";
import type { DocumentVersion, Kind } from "../node/standing.ts";
import { askWarnings } from "../node/warnings.ts";
import { askWhy } from "../node/why.ts";
import { ask, disksOnly } from "../search/ask.ts";
import type { Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { judge, judgeCalculated, spansFor, type Judged, type Rule } from "../standing/rule.ts";
import { t } from "../words/words.ts";
import { changes } from "./changes.ts";
import { useLoaded } from "./loaded.ts";

// In the next two hooks, `version` is the document's current version, so a new version triggers a reload.
export function useHistory(input: string, version: string): Past<"input">[] {
  return useLoaded(() => readHistory("input", input), [input, version, changes.value]) ?? [];
}

export function useStandingDocument(kind: Kind, name: string, version?: string): { seen?: DocumentVersion; isGone: boolean } {
  const all = useLoaded(() => readDocuments(kind), [kind, version, changes.value]);
  const seen = all?.find((d) => d.name === name);
  return { seen, isGone: all !== undefined && !seen };
}

export const useAlertRules = (): DocumentVersion[] | undefined => useLoaded(() => readDocuments("alert"), []);

// Returns the names of the receivers that an alert can notify instead of an address.
export function useReceivers(): string[] {
  return useLoaded(() => readDocuments("receiver"), [])?.map((d) => d.name) ?? [];
}

// Returns the most recent matching lines, with the newest last. The result is undefined if there is no search, while it
// is loading, and if an empty result may be incomplete. A change to `revision` loads the lines again.
export function useLatestLines(search: Search | undefined, limit: number, revision?: unknown): LogRecord[] | undefined {
  const url = search && ask("query", search, { order: "desc", limit: String(limit), ...disksOnly });
  const load = async (stale: AbortSignal) => {
    if (!url) return undefined;
    const found: LogRecord[] = [];
    let isPartial = false;
    const { kind } = await readAnswer(url, stale, { ...collectInto(found), coverage: ({ state }) => (isPartial = state === "partial") });
    return { url, lines: found.length > 0 || (kind === "done" && !isPartial) ? found.reverse() : undefined };
  };
  const loaded = useLoaded(load, [url, revision]);
  return loaded?.url === url ? loaded?.lines : undefined;
}

const judgedValuesMax = 100;
const typingPauseMs = 300;

interface Judging {
  judged?: Judged;
  done: boolean;
  refusal?: Notice;
}

// Simulates an alert rule on the stored lines. If `by` names a field, each of its values is evaluated separately.
export function useJudged(question: string, rule: Rule, by: string, shown: Range): Judging {
  const load = async (stale: AbortSignal, show: (interim: Judging) => void): Promise<Judging> => {
    show({ judged: last?.judged, done: false });
    await sleep(typingPauseMs, stale);
    const spans = spansFor(rule, shown);
    const windows = Math.round((spans.judged.to - spans.judged.from) / rule.overMs);
    const begin = rule.calc ? shown.to + 1 - windows * rule.overMs : spans.counted.from;
    const [from, to] = [new Date(begin).toISOString(), new Date(shown.to).toISOString()];
    const steps = rule.calc ? { calc: rule.calc, buckets: String(windows) } : { every: `${spans.every}ms` };
    const more = { ...steps, from, to, progress: "1", ...(by && { by, limit: String(judgedValuesMax) }) };
    const p = new URLSearchParams(question);
    p.delete("window"); // Nodes add this parameter to a rule so that older nodes reject the rule.
    for (const [name, value] of Object.entries(more)) p.set(name, String(value));
    let judged: Judged | undefined;
    let refusal: Notice | undefined;
    const end = await readProgress(`../store/${rule.calc ? "calc" : "histogram"}?${p.toString()}`, stale, (answer) => {
      const [h, calculated] = [readHistogram(answer), readCalculation(answer)];
      if (h) judged = judge(h, rule, by !== "", spans.judged);
      if (calculated) judged = judgeCalculated(calculated, rule, spans.judged);
      if (judged) show({ judged, done: false });
    }, (response, body) => (refusal = readRefusal(response, body)));
    if (end !== "whole" || !judged) refusal ??= { text: t("The response was cut off.") };
    return { judged, refusal, done: end === "whole" };
  };
  const last: Judging | undefined = useLoaded(load, [question, JSON.stringify(rule), by, shown.from, shown.to]);
  return last ?? { done: false };
}

// Reports the fields in `by` that no matching line has, each followed by similar names if there are any.
export function useGroupingWarnings(question: string, by: string, shown: Range): Notice[] {
  const load = async (stale: AbortSignal, show: (interim: Notice[]) => void): Promise<Notice[]> => {
    show([]);
    if (!by) return [];
    await sleep(typingPauseMs, stale);
    const p = new URLSearchParams(question);
    p.delete("window");
    p.set("by", by);
    p.set("from", new Date(shown.from).toISOString());
    p.set("to", new Date(shown.to).toISOString());
    const { reasons, search } = await askWhy(`../store/why?${p.toString()}`, stale);
    // An older node ignores `by`, and may report a mistake in the query instead.
    return !search && ["no_group", "no_field_seen"].includes(reasons[0]?.code ?? "") ? reasons : [];
  };
  return useLoaded(load, [question, by, shown.from, shown.to]) ?? [];
}

export const useWarnings = (question: string) => useLoaded((stale) => askWarnings(question, stale), [question]);

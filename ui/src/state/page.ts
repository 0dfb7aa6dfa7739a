// Holds the current search, its URL and its results. Only go() and change() start a new search.

import { computed, signal, type ReadonlySignal } from "@preact/signals";
import { missingAccess } from "../node/ask.ts";
import { said } from "../node/said.ts";
import { chipsOf, isWord, typedChip, withChips, type Chip } from "../search/chips.ts";
import { asTerm, same, withCondition, type Condition } from "../search/condition.ts";
import { withoutReport } from "../search/params.ts";
import { asksForAll, emptySearch, fromAddress, toAddress, translated, type Search } from "../search/search.ts";
import { sortOf, withSort } from "../search/sort.ts";
import { nothingTyped, type Mark, type ParsedSearch } from "../search/terms.ts";
import { formEnd, shownTime, typedTime } from "../search/typed_time.ts";
import { Matcher } from "../text/matcher.ts";
import { t } from "../words/words.ts";
import { countOverTime } from "./histogram.ts";
import { LiveResults } from "./live_results.ts";
import { LookBack, unaskedMs } from "./look_back.ts";
import { currentAddress, pushAddress, replaceAddress, savedPosition } from "./navigation.ts";
import { whyNothing } from "./nothing_found.ts";
import { clearNotices, sayOutcome, showNotice } from "./notices.ts";
import { alreadyParsed, parse, parseOnceSignedIn } from "./parsing.ts";
import { SortedResults } from "./sorted_results.ts";
import { forgetSources } from "./sources.ts";
import { remember } from "./searches.ts";
import { Results, type Start } from "./results.ts";

const shown = signal<Results>(new Results(emptySearch));
const marking = signal<readonly Matcher[]>([]);
const lookingBack = signal<LookBack | undefined>(undefined);
let current = new AbortController(); // Aborted when another search replaces this one.
let parsing = new AbortController();

export const results: ReadonlySignal<Results> = shown;
export const matchers: ReadonlySignal<readonly Matcher[]> = marking; // These find the text to highlight in a line.
export const lookBack: ReadonlySignal<LookBack | undefined> = lookingBack; // Set if the search found nothing.
export const busy = computed(
  () => !missingAccess.value && ["searching", "connecting", "live"].includes(shown.value.phase.value),
);
// The contents of the search bar, which are the current search plus any later edits. Times are stored as typed.
export const draft = signal<Search>(emptySearch);

export function editDraft(part: Partial<Search>): void {
  draft.value = { ...draft.value, ...part };
  lookingBack.value?.pause(); // Stop looking for older lines, to free the node for the next search.
}

// Starts a search and adds it to the URL and history. The list opens at `start`, or at the newest lines by default.
export function go(next: Search, start: Start = {}): void {
  withParsed(understood(next), (s, parsed) => {
    const address = toAddress(s);
    if (address !== withoutReport(currentAddress())) pushAddress(address);
    remember(s);
    open(s, parsed, start);
  });
}

// Applies `part` to the contents of the search bar, and runs the search.
export function change(part: Partial<Search>): void {
  go({ ...draft.value, line: "", ...part });
}

export function changeSort(sort: string): void {
  go(withSort(draft.value, sort));
}

export function addCondition(condition: Condition): void {
  revise((chips) => [chips, condition]);
}

let revised = Promise.resolve(); // Edits are queued so that each click builds on the previous one.

// Searches with the chips that `edit` keeps and the condition that it adds. If possible, the new condition is added
// to the text of the search box.
export function revise(edit: (chips: Chip[]) => [kept: Chip[], added: Condition | undefined]): void {
  revised = revised.then(async () => {
    const { signal: replaced } = current;
    const parsed = await parse(draft.value, replaced);
    const [kept, added] = edit(chipsOf(draft.value, parsed?.terms ?? []));
    const chip = added && parsed ? await asTyped(added, replaced) : added;
    if (replaced.aborted) return;
    const chips = chip ? withCondition(kept.filter((c) => !same(c, added!)), chip) : kept;
    change(parsed ? { ...withChips(draft.value, parsed.terms, chips), line: "" } : { conditions: chips.filter((c: Chip) => !c.linked) });
  });
}

// Converts a condition to search box text where possible. Words remain chips to preserve their case, and patterns
// remain chips to preserve their labels. The search box also cannot contain a newline.
async function asTyped(c: Condition, stopped: AbortSignal): Promise<Condition> {
  if (isWord(c) || /^_pattern|[\r\n]/.test(c.text)) return c;
  const typed = c.kind === "where" ? asTerm(c, false) : c.text;
  const term = (await parse({ ...draft.value, typed }, stopped))?.terms[0];
  return term?.kind === "condition" ? typedChip(term.text) : c;
}

export function stop(): void {
  parsing.abort();
  lookingBack.value?.pause();
  shown.value.stop();
}

export function showAddress(): void {
  const { search, error } = fromAddress(currentAddress());
  withParsed(search, (s, parsed) => {
    if (search.translation && toAddress(s) !== toAddress(search)) return showWithoutTyped();
    open(s, parsed, savedPosition() ?? {});
    if (!error) return;
    stop();
    showNotice({ about: "form", level: "error", text: error });
  });
}

// Handles a link that was edited so that its parameters no longer match its typed text. The parameters win.
function showWithoutTyped(): void {
  const p = new URLSearchParams(currentAddress());
  p.delete("typed");
  replaceAddress(`?${p.toString()}`);
  showAddress();
}

// Ends the current search, and calls `then` when the node has parsed the next search's text, which is usually
// immediate. If parsing fails, the text is sent unchanged so that the search itself reports the error.
function withParsed(s: Search, then: (translated: Search, parsed: ParsedSearch) => void): void {
  close();
  draft.value = { ...s, from: shownTime(s.from, false), to: shownTime(s.to, true) };
  const known = alreadyParsed(s);
  if (known) return then(translated(s, known), known);
  const waiting = (shown.value = new Results(s));
  const { signal: stopped } = (parsing = new AbortController());
  void parseOnceSignedIn(s, stopped).then((parsed) => {
    if (stopped.aborted) waiting.phase.value = "stopped";
    else then(parsed ? translated(s, parsed) : s, parsed ?? nothingTyped);
  });
}

function close(): void {
  parsing.abort();
  current.abort();
  current = new AbortController();
  lookingBack.value = undefined;
  shown.value.close();
  for (const m of marking.value) m.close();
  clearNotices();
  forgetSources();
}

function open(s: Search, parsed: ParsedSearch, start: Start = {}): void {
  document.title = (s.typed.trim() || s.q || t("everything")) + " · oklog";
  const mine = s.live ? new LiveResults(s, start) : sortOf(s) ? new SortedResults(s) : new Results(s, start);
  marking.value = marksOf(s, parsed).map((mark) => matcherOf(mark, mine));
  shown.value = mine;
  const text = parsed.warnings?.map(said).join("; ");
  if (text) showNotice({ about: "warnings", level: "warning", text, causes: [text] });
  countOverTime(mine);
  void mine.run().then((o) => {
    if (shown.value !== mine) return;
    sayOutcome(o);
    if (o.kind === "done" && mine.lines.all.length === 0 && !mine.matches) explainNothing(mine, parsed);
  });
}

function marksOf(s: Search, parsed: ParsedSearch): Mark[] {
  const further = s.conditions.filter((c) => c.kind === "and" && !c.off);
  const words = [s.invert ? "" : s.q, ...further.map((c) => c.text)].filter((word) => word !== "");
  const typed = parsed.marks.map((mark) => ({ ...mark, anyCase: mark.anyCase || s.anyCase === true }));
  return [...words.map((pattern) => ({ pattern, regex: s.regex, anyCase: s.anyCase !== false })), ...typed];
}

function matcherOf({ pattern, regex, anyCase }: Mark, mine: Results): Matcher {
  const found: Matcher = new Matcher(pattern, regex, anyCase, () => {
    if (shown.value === mine) sayUnmarked(found);
  });
  if (found.reason) sayUnmarked(found);
  return found;
}

function sayUnmarked(m: Matcher): void {
  showNotice({ about: "highlight", level: "note", text: t(m.reason) });
}

function explainNothing(mine: Results, parsed: ParsedSearch): void {
  const from = mine.range.value?.from ?? NaN;
  if (from > 0) {
    lookingBack.value = new LookBack(mine.search, from, current.signal);
    void lookingBack.value.run(unaskedMs);
    if (draft.value.typed !== mine.search.typed) lookingBack.value.pause();
  }
  // Hints need the parsed terms, because variants of the search would otherwise lose the typed text.
  if (!asksForAll(mine.search) && alreadyParsed(mine.search)) void hint(mine, parsed);
}

async function hint(mine: Results, parsed: ParsedSearch): Promise<void> {
  const found = await whyNothing(mine.search, parsed, current.signal);
  if (!found || shown.value !== mine) return;
  const action = { text: found.action, act: () => go(found.search) };
  showNotice({ about: "hint", level: "note", text: found.text, ...(found.action && { action }) });
}

// Converts the typed times to the API's syntax.
export function understood(s: Search): Search {
  if (s.window !== "absolute") return { ...s, from: "", to: "" };
  const now = Date.now();
  const from = typedTime(s.from.trim(), false, now);
  const to = s.to.trim();
  return { ...s, from, to: to === "" || to === "now" ? "" : formEnd(to, from, now) };
}

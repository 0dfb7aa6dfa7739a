// Decides which search gets a "What changed?" report. The report reads six times the search's time range, so it runs
// automatically only for broad searches.

import { computed, signal } from "@preact/signals";
import { questionOf } from "../search/question.ts";
import { rangeAt, windowMs, type Range } from "../search/range.ts";
import type { Search } from "../search/search.ts";
import { results } from "./page.ts";
import type { Results } from "./results.ts";
import { choose, settings } from "./settings.ts";

const requested = signal<Results | undefined>(undefined);
// The searches that were opened from the findings of `origin`, or from a link to them. The findings remain visible during
// these searches.
const opened = signal<{ origin?: Results; searches: Search[] }>({ searches: [] });
// The latest search whose report had findings.
export const reported = signal<Results | undefined>(undefined);
// True if the cards are collapsed to one row. It is undefined until they collapse for the first time.
export const folded = signal<boolean | undefined>(undefined);

const sameStart = (a: string, b: string) => a === b || Date.parse(a) === Date.parse(b);
const filtersOf = (s: Search) => JSON.stringify([s.typed, s.q, s.conditions.filter((c) => !c.off).map((c) => c.text)]);
export const sameLines = (a: Search, b: Search): boolean => filtersOf(a) === filtersOf(b) && a.window === b.window && sameStart(a.from, b.from);

export const examined = computed(() => {
  const of = results.value;
  const { origin, searches } = opened.value;
  if (searches.some((s) => sameLines(s, of.search))) return origin;
  return requested.value === of || (settings.value.changes && isOverview(of)) ? of : undefined;
});

// The search whose report is on screen. Findings remain visible while the user searches within the same time range.
export const shownReport = computed(() => {
  const { window, from, live } = results.value.search;
  const last = reported.value;
  const { origin, searches } = opened.value;
  const isRelated = last && [last.search, ...(origin === last ? searches : [])].some((s) => s.window === window && sameStart(s.from, from));
  return examined.value ?? (isRelated && !live ? last : undefined);
});

// Returns true if the search selects all lines, or all lines of a service or host, over at most one day.
export function isOverview({ search, range }: Results): boolean {
  const lengthOf = (r?: Range) => (r ? r.to - r.from : NaN);
  const length = lengthOf(rangeAt(search, Date.now())) || lengthOf(range.value);
  const isBroad = /^(where=(topic|service|service_name|app|namespace|host)%(3D|7E)[^&]*&)*audit=no$/.test(questionOf(search));
  return isBroad && !search.live && !search.line && length > 59_000 && length <= windowMs("1d") + 1000;
}

export function showChanges(yes: boolean): void {
  if (isOverview(results.value)) choose({ changes: yes });
  requested.value = yes ? results.value : undefined;
  opened.value = { searches: [] };
  reported.value = undefined;
  folded.value &&= false;
}

export function keepExamining(origin: Results, during: Search): void {
  const others = opened.value.origin === origin ? opened.value.searches.filter((s) => !sameLines(s, during)) : [];
  opened.value = { origin, searches: [...others, during] };
}

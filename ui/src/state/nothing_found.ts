// When a search finds nothing: suggests a similar one that would find something.

import { sleep } from "../base/wait.ts";
import { collectInto, readAnswer } from "../node/answer.ts";
import type { LogRecord } from "../node/record.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { chipsOf, isWord, labelOf, typedChip, withChips, type Chip } from "../search/chips.ts";
import { topicIs } from "../search/condition.ts";
import type { Search } from "../search/search.ts";
import type { Offer, ParsedSearch } from "../search/terms.ts";
import { t } from "../words/words.ts";

export interface Hint {
  text: string;
  action: string;
  search: Search;
}

const patienceMs = 3000; // for all attempts together: nobody waits longer for a hint
const chipsMax = 8; // that are tried one by one

// A search with its chips, from which similar ones are made.
class Variants {
  private readonly chips: readonly Chip[];
  readonly active: readonly Chip[];

  constructor(
    readonly search: Search,
    readonly parsed: ParsedSearch,
  ) {
    this.chips = chipsOf(search, parsed.terms);
    this.active = this.chips.filter((c) => !c.off);
  }

  // `replace` returns undefined for a chip that stays.
  with(replace: (chip: Chip) => Chip[] | undefined): Search {
    const chips = this.chips.flatMap((c) => replace(c) ?? c);
    // Rebuilt from the terms, because a node refuses text that it does not understand.
    return withChips({ ...this.search, typed: "" }, [], chips);
  }
  without(gone: readonly Chip[]): Hint {
    const chips = gone.map((c) => labelOf(c, this.search.regex)).join(", ");
    const search = this.with((c) => (gone.includes(c) ? [{ ...c, off: true }] : undefined));
    return { text: t("There are matches without {chips}.", { chips }), action: t("Search without {chips}", { chips }), search };
  }
}

function instead(text: string, search: Search): Hint {
  return { text: t("There are matches for {search}.", { search: text }), action: t("Search for {search}", { search: text }), search };
}

// What the node offers: for the whole text, for each term, and for all names that other products use.
function offered(v: Variants): Hint[] {
  const whole = v.parsed.offers.map(({ text }) => instead(text, { ...v.search, typed: text }));
  const each = v.active.flatMap((chip) =>
    (chip.term?.offers ?? [])
      .filter((offer) => offer.text !== "")
      .sort((a, b) => Number(a.code === "as_text") - Number(b.code === "as_text")) // the least exact last
      .map(({ text }) => instead(text, v.with((c) => (c === chip ? [typedChip(text)] : undefined)))),
  );
  const otherName = (c: Chip) => c.term?.offers.find((offer) => offer.code === "other_name");
  const renamed = v.with((c) => otherName(c) && [typedChip(otherName(c)!.text)]);
  return [...whole, ...each, ...(v.active.filter(otherName).length > 1 ? [instead(renamed.typed, renamed)] : [])];
}

// "after:2026/12/20" was searched as text.
function timeOffered(v: Variants): Hint | undefined {
  const timeOf = (c: Chip): Offer | undefined => c.term?.offers.find((offer) => offer.code === "time");
  const chips = v.active.filter(timeOf);
  if (chips.length === 0) return undefined;
  const day = (end: "from" | "to") => chips.map((c) => timeOf(c)![end]).find(Boolean);
  const before = day("to");
  const times = { from: day("from") ?? "1970-01-02", to: before ? `${before} 00:00` : "" };
  return {
    text: t("{chips} looks like a time, but was searched as text.", { chips: chips.map((c) => labelOf(c, false)).join(" ") }),
    action: t("Use it as the time range"),
    search: { ...v.with((c) => timeOf(c) && []), window: "absolute", ...times, live: false },
  };
}

const hasCase = (c: Chip) => c.text.toLowerCase() !== c.text.toUpperCase();
// These are rare in log lines and common in regular expressions.
const looksLikeRegex = (text: string) => /[|\\]|\.\*|^\^|\$$/.test(text);

function otherReadings(v: Variants): Hint[] {
  const s = v.with(() => undefined);
  const out: Hint[] = [];
  const exactWords = !s.anyCase && v.active.some((c) => isWord(c) && c.kind === "and" && hasCase(c));
  if (exactWords || (s.exactCase && v.active.some((c) => c.term && hasCase(c)))) {
    const search: Search = { ...s, exactCase: false, anyCase: exactWords ? "words" : s.anyCase };
    const text = t("There are matches if case is ignored.");
    out.push({ text, action: t("Ignore case"), search });
  }
  const [only] = v.active;
  const isOneWord = v.active.length === 1 && (only!.term ? only!.term.kind === "text" && !only!.term.negated : only!.kind === "and");
  if (!isOneWord) return out;
  const word = only!.term?.value ?? only!.text;
  if (looksLikeRegex(word) && !s.regex) {
    const text = t("There are matches if the search text is read as a regular expression.");
    out.push({ text, action: t("Search with Regex"), search: only!.term ? { ...s, typed: `/${word}/` } : { ...s, regex: true } });
  }
  if (/^[A-Za-z0-9][\w-]{0,127}$/.test(word)) {
    const search = v.with((c) => (c === only ? [topicIs(word)] : undefined));
    out.push({ text: t("“{name}” is the name of a topic.", { name: word }), action: t("Show this topic"), search });
  }
  return out;
}

type Finds = (s: Search) => Promise<boolean>;

// The chip that is in the way; else all those that match nothing by themselves.
async function fewerChips(v: Variants, finds: Finds): Promise<Hint | undefined> {
  if (v.active.length < 2) return undefined;
  const newestFirst = v.active.slice(-chipsMax).reverse();
  for (const hint of newestFirst.map((c) => v.without([c]))) if (await finds(hint.search)) return hint;
  if (v.active.length === 2 || v.active.length > chipsMax) return undefined;
  const hopeless: Chip[] = [];
  for (const chip of v.active) if (!(await finds(v.without(v.active.filter((c) => c !== chip)).search))) hopeless.push(chip);
  const hint = v.without(hopeless);
  return hopeless.length > 1 && hopeless.length < v.active.length && (await finds(hint.search)) ? hint : undefined;
}

export async function whyNothing(s: Search, parsed: ParsedSearch, stopped: AbortSignal, read = readAnswer): Promise<Hint | undefined> {
  const attempts = new AbortController();
  void sleep(patienceMs, stopped).then(() => attempts.abort());
  const finds: Finds = async (variant) => {
    const found: LogRecord[] = [];
    if (!attempts.signal.aborted) await read(ask("query", variant, { limit: "1", ...disksOnly }), attempts.signal, collectInto(found));
    return found.length > 0;
  };
  const v = new Variants(s, parsed);
  const time = timeOffered(v);
  if (time) return time;
  for (const hint of [...offered(v), ...otherReadings(v)]) if (await finds(hint.search)) return hint;
  return fewerChips(v, finds);
}

// Suggests a fix if a search finds nothing, using the node's explanation or a relaxed search that has matches.

import { sleep } from "../base/wait.ts";
import { collectInto, readAnswer } from "../node/answer.ts";
import type { LogRecord } from "../node/record.ts";
import { said } from "../node/said.ts";
import { askWhy, type Why } from "../node/why.ts";
import { ask, disksOnly } from "../search/ask.ts";
import { chipsOf, labelOf, withChips, type Chip } from "../search/chips.ts";
import type { Search } from "../search/search.ts";
import type { Offer, ParsedSearch } from "../search/terms.ts";
import { t } from "../words/words.ts";

export interface Hint {
  text: string;
  action: string; // The button's label, or empty if there is no action to offer.
  search: Search;
}

const patienceMs = 3000; // The time limit for all attempts together, because users will not wait longer for a hint.
const chipsMax = 8; // The maximum number of chips to try removing one at a time.

// Builds variants of a search by changing its chips.
class Variants {
  private readonly chips: readonly Chip[];
  readonly active: readonly Chip[];

  constructor(
    readonly search: Search,
    parsed: ParsedSearch,
  ) {
    this.chips = chipsOf(search, parsed.terms);
    this.active = this.chips.filter((c) => !c.off);
  }

  // `replace` returns a chip's replacements, or undefined to keep the chip.
  with(replace: (chip: Chip) => Chip[] | undefined): Search {
    const chips = this.chips.flatMap((c) => replace(c) ?? c);
    // The text is rebuilt from the terms, because a node rejects text that it cannot parse.
    return withChips({ ...this.search, typed: "" }, [], chips);
  }
  without(gone: readonly Chip[]): Hint {
    const chips = gone.map((c) => labelOf(c, this.search.regex)).join(", ");
    const search = this.with((c) => (gone.includes(c) ? [{ ...c, off: true }] : undefined));
    return { text: t("There are matches without {chips}.", { chips }), action: t("Search without {chips}", { chips }), search };
  }
}

function explained(v: Variants, why: Why): Hint {
  const text = why.reasons.map(said).join("; ");
  if (why.reasons[0]!.code === "any_case") {
    const anyCase = v.active.some((c) => c.kind === "and") && "words";
    return { text, action: t("Ignore case"), search: { ...v.search, exactCase: false, anyCase } };
  }
  const rest = v.with((c) => (!c.off && (c.kind === "where" || (why.hasWords && c.kind === "and")) ? [] : undefined));
  const action = why.search && t("Search for {search}", { search: why.changed });
  return { text, action, search: { ...rest, typed: why.search, exactCase: false } };
}

// Offers a time range if a term such as "after:2026/12/20" was searched as plain text.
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

type Finds = (s: Search) => Promise<boolean>;

// Suggests removing the one chip that prevents matches, or otherwise all chips that match nothing on their own.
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

export async function whyNothing(s: Search, parsed: ParsedSearch, stopped: AbortSignal, read = readAnswer, explain = askWhy): Promise<Hint | undefined> {
  const v = new Variants(s, parsed);
  const time = timeOffered(v);
  if (time) return time;
  const asTyped = { ...s };
  delete asTyped.translation;
  const why = await explain(ask("why", asTyped), stopped);
  if (why.reasons[0]?.code === "forbidden_topics") return undefined; // The search itself has reported this.
  if (why.reasons.length > 0) return explained(v, why);
  const attempts = new AbortController();
  void sleep(patienceMs, stopped).then(() => attempts.abort());
  const finds: Finds = async (variant) => {
    const found: LogRecord[] = [];
    if (!attempts.signal.aborted) await read(ask("query", variant, { limit: "1", ...disksOnly }), attempts.signal, collectInto(found));
    return found.length > 0;
  };
  return fewerChips(v, finds);
}

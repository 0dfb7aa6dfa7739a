// Builds the baselines, which are the sets of other lines that a search's matches can be compared with.

import { t } from "../words/words.ts";
import { chipsOf, labelOf, opposite, withChips, type Chip } from "./chips.ts";
import { shiftOf } from "./earlier.ts";
import type { Range } from "./range.ts";
import type { Search } from "./search.ts";
import type { Term } from "./terms.ts";
import type { View } from "./view.ts";

export interface Baseline {
  name: View["against"];
  title: string;
  search: Search;
  range: Range;
  differing?: readonly Chip[]; // The parts of the search that the baseline does not share.
  includesOwn: boolean; // True if the baseline includes the search's own lines, which must then be subtracted.
}

// Returns the baselines, most relevant first. `around` is the wider time range from which `range` was selected, and
// `isDragged` is true if the user has just selected `range` by dragging.
export function baselinesOf(s: Search, terms: readonly Term[], range: Range, around: Range | undefined, isDragged: boolean): Baseline[] {
  const chips = chipsOf(s, terms).filter((c) => !c.off && c.kind !== "extract");
  const lines = otherLines(s, terms, chips, range);
  const time = around ? [otherTime(s, range, around)] : [];
  const rest = isDragged && !isLimit(chips.at(-1)) ? [...time, ...lines] : [...lines, ...time];
  const all = s.view.compare ? [earlier(s, range), ...rest] : [...rest, earlier(s, range)];
  return around ? all : [...all, justBefore(s, range)];
}

const isLimit = (chip: Chip | undefined) =>
  (chip?.kind === "where" || (chip?.term?.kind === "condition" && !chip.term.negated)) && /^[^=~]+>/.test(chip.text);

// Inverts a threshold instead of negating it, so that slow lines are compared with fast lines, not with lines that
// have no duration.
function otherLines(s: Search, terms: readonly Term[], chips: readonly Chip[], range: Range): Baseline[] {
  const last = chips.at(-1);
  if (!last) return [];
  const searchOf = (kept: Chip[]) => withChips(s, terms, [...kept, ...s.conditions.filter((c) => c.kind === "extract")]);
  const rest: Baseline = { name: "rest", title: t("All other lines"), search: searchOf([]), range, differing: chips, includesOwn: true };
  const below = isLimit(last) && opposite({ kind: "where", text: last.term?.label ?? last.text });
  if (!below && chips.length === 1) return [rest];
  const kept = [...chips.slice(0, -1), ...(below ? [below] : [])];
  const title = below ? below.text : t("Other lines with {what}", { what: kept.map((c) => labelOf(c, s.regex)).join(" ") });
  return [{ name: "similar", title, search: searchOf(kept), range, differing: [last], includesOwn: !below }, rest];
}

function otherTime(search: Search, own: Range, around: Range): Baseline {
  const length = own.to - own.from; // The fallback if the browser cannot compute an end of `around`.
  const range = { from: Math.min(own.from, around.from || own.from - length), to: Math.max(own.to, around.to || own.to + length) };
  return { name: "time", title: t("Before and after"), search, range, includesOwn: true };
}

// A range that ends now has no time after it.
function justBefore(search: Search, { from, to }: Range): Baseline {
  return { name: "time", title: t("The preceding period"), search, range: { from: 2 * from - to, to: from - 1 }, includesOwn: false };
}

function earlier(search: Search, own: Range): Baseline {
  const compare = search.view.compare || "1d";
  const shift = shiftOf(compare, own);
  const title = { "1h": t("An hour earlier"), "1d": t("A day earlier"), "7d": t("A week earlier") }[compare];
  return { name: "earlier", title, search, range: { from: own.from - shift, to: own.to - shift }, includesOwn: false };
}

// Decides which fields merely restate a search, so that "What is different?" can hide them.
//
// Counts cannot tell a consequence from a cause. If every failed request has level=error and customer=acme, the level
// restates the search, but the customer explains it. Fields are therefore classified by name, as describing either what
// happened (an outcome) or where and to whom it happened.

import { isVersion } from "../node/record.ts";
import { chipsOf, withChips, type Chip } from "../search/chips.ts";
import type { Search } from "../search/search.ts";
import type { Term } from "../search/terms.ts";

// A part of a search that tests one field.
export interface Filter {
  name: string;
  excludes: boolean; // True if the filter only rules out values, and thus does not fix the field.
  isOutcome: boolean;
  alone: Search; // The search with only this filter.
}

const level = /(^|[._])(level|lvl|severity)/i;
const message = /^(msg|message|event)$/i;
const status = /status|(^|[._])code$/i;
const otherOutcome = /^_pattern|err|exception|fail|success|result|outcome|reason|took|duration|latency|elapsed/i;
const isOutcome = (name: string) => [level, message, status, otherOutcome].some((kind) => kind.test(name));

export function filtersOf(s: Search, terms: readonly Term[], chips: readonly Chip[]): Filter[] {
  const extracts = chipsOf(s, terms).filter((c) => c.kind === "extract");
  return chips.flatMap((chip) => {
    if (chip.kind !== "where" && !["condition", "field_or_text", "any"].includes(chip.term?.kind ?? "")) return [];
    const alternatives = chip.term?.label.split(" OR ") ?? [chip.text];
    const tests = alternatives.map((text) => /^[(\s]*"?(?:label\.|text\.)?([^\s"=!~<>:]+)"?\s*(!?)(<<|[=~<>:])(?!\*$)/.exec(text));
    const [, name, not, operator] = tests[0] ?? [];
    if (!name || tests.some((test) => test?.[1] !== name)) return [];
    const isThreshold = operator === "<" || operator === ">";
    const excludes = !isThreshold && Boolean(not) !== Boolean(chip.term?.negated);
    return { name, excludes, isOutcome: isThreshold || isOutcome(name), alone: withChips(s, terms, [chip, ...extracts]) };
  });
}

// Returns true if the filter determines the field, whatever its values are. A request's level comes from its status.
export function fixes(filter: Filter, name: string): boolean {
  return !filter.excludes && (filter.name === name || (level.test(name) && (level.test(filter.name) || status.test(filter.name))));
}

// Returns true if the field restates the filter, provided that all lines that pass the filter have the same value. A
// version is always shown, because it may be what has changed.
export function mayFollow(filter: Filter, name: string): boolean {
  if (filter.excludes || isVersion(name) || level.test(filter.name)) return false;
  if (!filter.isOutcome) return !isOutcome(name);
  return level.test(name) || message.test(name) || (status.test(name) && status.test(filter.name));
}

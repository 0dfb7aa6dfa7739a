// Loads and changes drop rules.

import { signal } from "@preact/signals";
import type { SaveResult } from "../node/documents.ts";
import { askDropPlan, askDropRules, sendDropRule, type DropDraft } from "../node/drop.ts";
import { chipsOf } from "../search/chips.ts";
import { asTerm } from "../search/condition.ts";
import { readPatternCondition } from "../search/pattern_condition.ts";
import type { Search } from "../search/search.ts";
import { changes, withAdminToken } from "./changes.ts";
import { usePlanned } from "./keep.ts";
import { useLoaded } from "./loaded.ts";
import { panel } from "./navigation.ts";

export const dropDraft = signal<DropDraft>({});

export function draftDropRule(rule: DropDraft): void {
  dropDraft.value = rule;
  panel.value = "drop";
}

// Drafts a rule that drops the lines that match both the search and the given pattern.
export function ruleForPattern(s: Search, id: string): DropDraft {
  const chips = chipsOf(s, []).filter((c) => !c.off && !readPatternCondition(c));
  const terms = [s.typed.includes(" ") ? `(${s.typed})` : s.typed, ...chips.map((c) => asTerm(c, s.regex)), `_pattern=${id}`];
  const topic = terms.find((term) => /^topic=[\w-]+$/.test(term));
  return { name: `pattern-${id}`, topic: topic?.slice("topic=".length) ?? "", search: terms.filter((term) => term && term !== topic).join(" ") };
}

export const useDropRules = () => useLoaded(askDropRules, [changes.value]);
export const useDropPlan = (rule: DropDraft, again: unknown) => usePlanned(askDropPlan, rule, again);

export function changeDropRule(method: "PUT" | "DELETE", rule: DropDraft, anyway = false): Promise<SaveResult> {
  return withAdminToken((token) => sendDropRule(method, rule, anyway, token), async () => {});
}

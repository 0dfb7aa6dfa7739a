import type { Condition } from "../search/condition.ts";
import { emptySearch } from "../search/search.ts";
import { draft, go } from "./page.ts";

// Searches the same time for one thing, and drops all other conditions: a request id should find everything that
// belongs to it. Text is taken literally.
export function findEverywhere(what: Condition): void {
  const { window, from, to, columns } = draft.value;
  go({ ...emptySearch, window, from, to, columns, ...(what.kind === "and" ? { q: what.text } : { conditions: [what] }) });
}

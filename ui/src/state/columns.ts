// Manages the fields that are shown as columns.

import { toAddress } from "../search/search.ts";
import { sortOf } from "../search/sort.ts";
import { replaceAddress } from "./navigation.ts";
import { changeSort, editDraft, results } from "./page.ts";

export const isColumn = (name: string): boolean => results.value.search.columns.includes(name);

// Updates the URL without starting a new search, so that expanded lines and the scroll position are preserved.
// Removing the column that the lines are sorted by is an exception, because it restores the time order.
export function toggleColumn(name: string): void {
  const shown = results.value;
  const columns = isColumn(name) ? shown.search.columns.filter((c) => c !== name) : [...shown.search.columns, name];
  editDraft({ columns });
  if (isColumn(name) && sortOf(shown.search)?.name === name) return changeSort("");
  replaceAddress(toAddress({ ...shown.search, columns }));
  shown.setColumns(columns); // This adds the findings on screen to the URL again.
}

// Describes a search whose lines are sorted by a field. Links and the API both write this as "took" or "took:asc".

import type { Search } from "./search.ts";

export interface Sort {
  name: string;
  descending: boolean;
}

export const sortedLinesMax = 10_000; // Nodes do not return more sorted lines than this.

// Returns undefined if the lines are in time order, which is always true of a live view.
export function sortOf({ view: { sort, tab }, live }: Search): Sort | undefined {
  if (!sort || live || tab !== "lines") return undefined;
  return { name: sort.replace(/:(asc|desc)$/i, ""), descending: !/:asc$/i.test(sort) };
}

// The first click on a heading sorts in descending order, the second in ascending order, and the third by time again.
export function nextSort(sort: Sort | undefined, name: string): string {
  if (sort?.name !== name) return name;
  return sort.descending ? `${name}:asc` : "";
}

// Sorting by a field ends a live view. An empty `sort` restores the time order.
export function withSort(s: Search, sort: string): Search {
  return { ...s, line: "", live: s.live && !sort, view: { ...s.view, sort } };
}

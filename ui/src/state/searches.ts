// Stores searches in the browser as UI URLs. These are the recent searches and any that earlier versions saved
// locally. Saved searches are now stored as cluster documents (see saved.ts).

import type { ReadonlySignal } from "@preact/signals";
import { stored } from "../base/stored.ts";
import { parseJson, part, text } from "../node/json.ts";
import { questionOf } from "../search/question.ts";
import { asksForAll, fromAddress, toAddress, type Search } from "../search/search.ts";
import { plainView } from "../search/view.ts";

export interface Kept {
  name: string; // Empty if the search was not given a name.
  address: string;
}

const recentMost = 15;

const [recentList, savedList] = [stored("oklog.recent", readList), stored("oklog.saved", readList)];
export const recent: ReadonlySignal<readonly Kept[]> = recentList; // Sorted newest first.
export const inBrowser: ReadonlySignal<readonly Kept[]> = savedList;

// Adds a search to the list of recent searches, unless the search is empty.
export function remember(s: Search): void {
  if (asksForAll(s)) return;
  const address = addressOf(s);
  const others = recent.value.filter((k) => !isListedAlike(fromAddress(k.address).search, fromAddress(address).search));
  recentList.value = [{ name: "", address }, ...others].slice(0, recentMost);
}

// Ignores sort order, columns and disabled chips, because the list of recent searches does not show them.
function isListedAlike(a: Search, b: Search): boolean {
  return questionOf(a) === questionOf(b) && a.window === b.window && a.from === b.from && a.to === b.to;
}

export const savedAddress = (s: Search): string => toAddress({ ...s, line: "", alert: undefined });

export function forget(one: Kept): void {
  savedList.value = inBrowser.value.filter((k) => k !== one);
}

function addressOf(s: Search): string {
  return savedAddress({ ...s, view: plainView });
}

function readList(json: string): Kept[] {
  const all = parseJson(json);
  const isValid = (k: unknown): k is Kept => typeof part(k, "name") === "string" && text(k, "address").startsWith("?");
  return Array.isArray(all) ? all.filter(isValid) : [];
}

// The board that is shown instead of a search. Its URL is /ui/?board=NAME.

import { effect, signal, type ReadonlySignal } from "@preact/signals";
import { clearNotices } from "./notices.ts";
import { results, showAddress, stop } from "./page.ts";

const inAddress = () => new URLSearchParams(location.search).get("board") ?? "";

const shown = signal("");
export const boardName: ReadonlySignal<string> = shown; // empty: the page shows a search

export const boardAddress = (name: string): string => `?${new URLSearchParams({ board: name }).toString()}`;

export function openBoard(name: string): void {
  if (name !== inAddress()) history.pushState(null, "", boardAddress(name));
  showBoardOrSearch();
}

// Shows what the URL names, now and whenever it changes.
export function followAddress(): void {
  showBoardOrSearch();
  addEventListener("popstate", showBoardOrSearch);
  effect(() => {
    void results.value; // a search that starts has left the board
    shown.value = inAddress();
  });
}

function showBoardOrSearch(): void {
  if (!inAddress()) return showAddress();
  stop();
  clearNotices();
  shown.value = inAddress();
}

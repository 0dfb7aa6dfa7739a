// The board that is shown instead of a search. Its URL is /ui/?board=NAME, which may go on with a time.

import { effect, signal, type ReadonlySignal } from "@preact/signals";
import type { Saved } from "../node/saved.ts";
import { timeIn, withTime } from "../search/params.ts";
import { clearNotices } from "./notices.ts";
import { results, showAddress, stop } from "./page.ts";

const inAddress = () => new URLSearchParams(location.search).get("board") ?? "";

const shown = signal("");
export const boardName: ReadonlySignal<string> = shown; // empty: the page shows a search
const shownTime = signal("");
export const boardTime: ReadonlySignal<string> = shownTime; // as in a link; empty: each tile has the time that it was saved with

// The tile whose search is on the page to be changed, and the time at which its board was shown.
export const editedTile = signal<{ board: Saved; at: number; time: string } | undefined>(undefined);

export const boardAddress = (name: string, time = ""): string => withTime(`?${new URLSearchParams({ board: name }).toString()}`, time);

export function openBoard(name: string, time = ""): void {
  if (boardAddress(name, time) !== location.search) history.pushState(null, "", boardAddress(name, time));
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
  editedTile.value = undefined;
  shownTime.value = timeIn(location.search);
  shown.value = inAddress();
}

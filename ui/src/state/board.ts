// Tracks the dashboard that is shown instead of a search. Its URL is /ui/?board=NAME, with an optional time range.

import { batch, effect, signal, type ReadonlySignal } from "@preact/signals";
import type { Saved } from "../node/saved.ts";
import { timeIn, withTime } from "../search/params.ts";
import { currentAddress, pushAddress, startNavigation } from "./navigation.ts";
import { clearNotices } from "./notices.ts";
import { results, showAddress, stop } from "./page.ts";
import { readReportFromAddress, writeReportToAddress } from "./report_link.ts";

const inAddress = () => new URLSearchParams(currentAddress()).get("board") ?? "";

const shown = signal("");
export const boardName: ReadonlySignal<string> = shown; // Empty if the UI is showing a search.
const shownTime = signal("");
export const boardTime: ReadonlySignal<string> = shownTime; // URL time parameters. If empty, each tile uses its own range.

// The tile whose search is currently being edited, and the time range that its dashboard was showing.
export const editedTile = signal<{ board: Saved; at: number; time: string } | undefined>(undefined);

export const boardAddress = (name: string, time = ""): string => withTime(`?${new URLSearchParams({ board: name }).toString()}`, time);

export function openBoard(name: string, time = ""): void {
  if (boardAddress(name, time) !== currentAddress()) pushAddress(boardAddress(name, time));
  showBoardOrSearch();
}

// Shows the dashboard or search in the URL, and updates the display whenever the URL changes.
export function followAddress(): void {
  startNavigation(showBoardOrSearch);
  effect(() => {
    void results.value; // Starting a search closes the dashboard.
    shown.value = inAddress();
  });
  effect(() => void (shown.value || writeReportToAddress()));
}

function showBoardOrSearch(): void {
  if (!inAddress()) {
    return batch(() => {
      readReportFromAddress();
      showAddress();
    });
  }
  stop();
  clearNotices();
  editedTile.value = undefined;
  shownTime.value = timeIn(currentAddress());
  shown.value = inAddress();
}

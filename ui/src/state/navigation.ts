// Owns the address, the open dialog and the focus around dialogs. No other module may use the browser's history.
//
// An open dialog has one history entry on top of the page's own entry, so that Back closes it. Browsers leave an entry
// asynchronously, so the variables below hold the intended state, and updateHistory() makes the history follow them.

import { effect, signal } from "@preact/signals";
import { compact } from "./settings.ts";

export type Panel = "cluster" | "agents" | "standing" | "settings" | "keys" | "boards" | "pin" | "keep" | "drop" | "explain" | "fields";

// The open dialog. Assigning to it opens, replaces or closes the dialog, and the history and the focus follow.
export const panel = signal<Panel | undefined>(undefined);

export function closePanel(): void {
  panel.value = undefined;
}

// On a phone, a line's details and an alert's prompts cover the list, so Back closes them like dialogs. This holds the
// functions that close the open ones, with the newest last.
const overlays = signal<readonly (() => void)[]>([]);

// Makes Back call `close`. Returns the function to call when the overlay has been closed in any other way.
export function closeOnBack(close: () => void): () => void {
  overlays.value = [...overlays.peek(), close];
  return () => void (overlays.value = overlays.peek().filter((other) => other !== close));
}

type Layer = Panel | "overlay";

const agentsHash = "#agents"; // This is the only dialog that a link can open by its name.

let query = "";
let position: object | null = null; // The list's scroll position, which is restored when the user returns.
let needsEntry = false; // True if `query` is a new page that has no history entry yet.
let beneathDialog: string | undefined; // If the current entry is a dialog's, this is the query of the entry before it.
let isLeavingDialog = false; // True while the browser is going back from the entry of a dialog that was closed.

// Returns the query string of the page on screen. Unlike location.search, it is never out of date.
export const currentAddress = (): string => query;
export const savedPosition = (): object | null => position;

export function pushAddress(address: string): void {
  needsEntry = true;
  position = null;
  replaceAddress(address);
}

export function replaceAddress(address: string): void {
  query = address;
  updateHistory();
}

export function savePosition(next: object | null): void {
  position = next;
  updateHistory();
}

// Replaces the link with which the page was loaded. Call this before startNavigation().
export function restoreLink(link: string): void {
  history.replaceState(null, "", location.pathname + link);
}

function write(method: "pushState" | "replaceState", dialog?: Layer): void {
  history[method]({ ...position, dialog }, "", location.pathname + query + (dialog === "agents" ? agentsHash : ""));
}

function updateHistory(): void {
  if (isLeavingDialog) return;
  const dialog = panel.peek() ?? (overlays.peek()[0] && "overlay");
  if (beneathDialog !== undefined && !needsEntry) {
    isLeavingDialog = !dialog;
    return dialog ? write("replaceState", dialog) : history.back();
  }
  // A page that was opened from a dialog takes over the dialog's entry.
  write(needsEntry && beneathDialog === undefined ? "pushState" : "replaceState");
  needsEntry = false;
  beneathDialog = dialog && query;
  if (dialog) write("pushState", dialog);
}

const dialogOfEntry = () => (history.state as { dialog?: Layer } | null)?.dialog;
const linkedDialog = () => (location.hash === agentsHash ? "agents" : undefined);

function readEntry(dialog: Layer | undefined): void {
  query = location.search;
  position = history.state as object | null;
  beneathDialog = dialog && query;
}

function showLayer(layer: Layer | undefined): void {
  if (!layer && !panel.peek()) {
    const close = overlays.peek().at(-1);
    overlays.value = overlays.peek().slice(0, -1);
    close?.();
  }
  panel.value = layer === "overlay" ? undefined : layer;
}

// Calls `showPage` now, and whenever Back or Forward leads to another page.
export function startNavigation(showPage: () => void): void {
  readEntry(dialogOfEntry());
  panel.value = linkedDialog(); // A reload closes any other dialog, because its contents are gone.
  showPage();
  addEventListener("popstate", () => {
    const dialog = dialogOfEntry() ?? linkedDialog();
    const isSamePage = isLeavingDialog || (dialog ? location.search === query : location.search === beneathDialog);
    if (!isLeavingDialog) showLayer(dialog);
    isLeavingDialog = false;
    if (isSamePage) {
      beneathDialog = dialog && query;
      return updateHistory(); // The address may have changed while the dialog was open.
    }
    readEntry(dialog);
    showPage();
  });
  effect(() => {
    if (panel.value) rememberOpener();
    void overlays.value;
    queueMicrotask(updateHistory); // A caller that closes a dialog may start a search next.
  });
}

let opener: Element | null | undefined; // The control that opened the first of a series of dialogs.
let focusKeeper: MutationObserver | undefined;

// Elements can disappear with the focus inside a dialog, when it closes, and while the page that it opened is loading.
// The focus is therefore checked after every change to the document, until the user acts outside a dialog.
function rememberOpener(): void {
  if (document.querySelector("dialog")) return;
  const focused = document.activeElement;
  opener = focused?.closest(".menu")?.firstElementChild ?? focused; // A menu closes when one of its items is chosen.
  if (focusKeeper) return;
  focusKeeper = new MutationObserver(recoverFocus);
  focusKeeper.observe(document.body, { childList: true, subtree: true });
  for (const input of ["pointerdown", "keydown"]) addEventListener(input, releaseFocus, true);
}

function releaseFocus(): void {
  if (panel.peek()) return;
  focusKeeper?.disconnect();
  focusKeeper = undefined;
}

// The list comes before the search box so that shortcuts keep working, and phones must not open their keyboard.
function recoverFocus(): void {
  const find = (selector: string) => document.querySelector(selector);
  if (document.activeElement !== document.body) return;
  const candidates = [find("dialog"), opener, opener?.id && document.getElementById(opener.id), find("#list"), find(compact.peek() ? "#fold" : "#q"), find("main")];
  for (const candidate of candidates) {
    if (candidate && document.activeElement === document.body) (candidate as HTMLElement).focus({ preventScroll: true });
  }
}

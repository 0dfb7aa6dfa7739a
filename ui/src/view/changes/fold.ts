// Gives the cards' space to the lines when the user scrolls them, or when there are no findings.

import { useEffect, useLayoutEffect, useMemo } from "preact/hooks";
import { folded } from "../../state/examined.ts";
import { results } from "../../state/page.ts";
import { narrow } from "../../state/settings.ts";

// A click can scroll the list too, for example by opening a line. Such a scroll must not collapse the cards.
let isClicking = false;

// The list grows or shrinks at its top edge, so it is scrolled by the same distance to keep each line in its place.
let keepPlace: (() => void) | undefined;

export function fold(yes: boolean): void {
  const list = document.getElementById("list");
  if (list && !results.value.following.value) {
    const top = () => list.getBoundingClientRect().top;
    const place = list.scrollTop - top();
    keepPlace = () => (list.scrollTop = place + top());
  }
  isClicking = true;
  folded.value = yes;
}

// Returns true if the lines may take the space of a report without findings. They may not if that would move them under
// the pointer, because the user may be about to click or select one.
export function useReleasedSpace(isEmpty: boolean): boolean {
  return useMemo(() => isEmpty && !wouldMoveUnderPointer(), [isEmpty]);
}

// A list that is scrolled to its end stays in place, because it grows by showing the lines above.
function wouldMoveUnderPointer(): boolean {
  const list = document.querySelector("#list:hover");
  if (!list || narrow.peek()) return false; // On a phone, :hover only marks the last place that was touched.
  const isAtEnd = list.scrollHeight - list.clientHeight - list.scrollTop < 1;
  return !isAtEnd || list.scrollTop < document.getElementById("changes")!.offsetHeight;
}

export function useFolding(): void {
  useLayoutEffect(() => {
    keepPlace?.();
    keepPlace = undefined;
  }, [folded.value]);
  useEffect(() => {
    const unmounted = new AbortController();
    const on = (type: string, act: (e: Event) => unknown) => addEventListener(type, act, { capture: true, passive: true, signal: unmounted.signal });
    const isList = (e: Event) => (e.target as Element).id === "list";
    // The list stops following the newest line when the user scrolls, but its own handler has to run first.
    const check = () => setTimeout(() => isClicking || folded.value || results.value.following.value || fold(true));
    on("pointerdown", () => (isClicking = true));
    on("wheel", (e) => (isClicking = (e as WheelEvent).buttons > 0));
    on("keydown", () => (isClicking = false));
    on("pointercancel", () => (isClicking = false)); // The browser cancels a touch when it becomes a scroll gesture.
    on("scroll", (e) => isList(e) && check());
    on("pointerup", (e) => {
      if (!isList(e)) return;
      isClicking = false; // The user has released the scroll bar.
      check();
    });
    return () => unmounted.abort();
  }, []);
}

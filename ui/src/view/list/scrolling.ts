// Handles scroll events in the list of lines, and scrolls the list automatically when needed.

import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { savePosition } from "../../state/navigation.ts";
import type { Reading } from "../../state/reading.ts";
import type { Side, Start } from "../../state/results.ts";
import { edgePx, type Rows } from "./rows.ts";

const nearRows = 40;
const spareRowsMax = 3;
const layoutShiftPx = 50; // This allows for two rows of controls above the list.
const inputEvents = ["wheel", "pointerdown", "keydown"];
const savePlaceMs = 200; // Browsers limit how often the history can be updated.

export function useLoadingNearEnds({ results, lines, sort, newest, top, bottom, box, size, virtual }: Rows): void {
  const inSight = virtual.range;
  const searching = results.phase.value === "searching"; // Read now, because the effect may run after the search ends.
  useEffect(() => {
    if (lines.length === 0 || sort || !inSight || searching) return;
    // The virtualizer only sees a scroll in the next frame. Adding lines above before then would shift the view.
    if (Math.abs(box.current!.scrollTop - virtual.scrollOffset!) > size.row) return;
    // If the list is following new lines, it will have scrolled to the end by the next frame.
    const shown = inSight.endIndex - inSight.startIndex;
    const above = results.following.value && !newest ? lines.length - shown : inSight.startIndex;
    const below = lines.length - inSight.endIndex;
    if (above < nearRows && results.ends[top].value === "open") results.more(top);
    if (below < nearRows && results.ends[bottom].value === "open") results.more(bottom);
  });
}

function isAtNewest({ box, newest, size }: Rows): boolean {
  const { scrollTop, scrollHeight, clientHeight } = box.current!;
  return (newest ? scrollTop : scrollHeight - clientHeight - scrollTop) < edgePx.withText + size.row;
}

// Keeps the newest line visible until the user scrolls away. Call the returned function after each scroll event.
export function useFollowing(rows: Rows, reading: Reading): () => void {
  const { results, version, newest, box, virtual } = rows;
  const untouched = useRef(true); // The user has done nothing since the search began.
  // The virtualizer scrolls when lines are appended, but not when an on-screen keyboard or a notice resizes the list.
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => results.following.value && !newest && virtual.scrollToEnd());
    observer.observe(box.current!);
    const touch = () => (untouched.current = false);
    for (const type of inputEvents) addEventListener(type, touch, true);
    return () => {
      observer.disconnect();
      for (const type of inputEvents) removeEventListener(type, touch, true);
    };
  }, [results]);
  useLayoutEffect(() => {
    if (newest && results.following.value) virtual.scrollToOffset(0);
  }, [version]);
  const last = useRef({ scrollTop: 0, clientHeight: 0 });
  return () => {
    const { scrollTop, clientHeight } = box.current!;
    const up = last.current.scrollTop - scrollTop;
    // The browser also scrolls up when the list grows, for example because there are no findings.
    const away = newest ? up < 0 : up > 0 && clientHeight <= last.current.clientHeight;
    last.current = { scrollTop, clientHeight };
    // The event from an automatic scroll may arrive after the user has paused, and must not resume following.
    const stays = results.paused || rows.sort || rows.selected || reading.opened.value || reading.around.value.size > 0;
    // While results load, the list can grow and shrink again within a frame. No resize is reported then, and the
    // virtualizer mistakes the browser's correction for a scroll by the user.
    if (results.following.value && !newest && !stays && untouched.current && up < layoutShiftPx) virtual.scrollToEnd();
    else if (isAtNewest(rows)) {
      if (!stays) results.follow(true);
    } else if (away) results.follow(false);
  };
}

// Returns the space to leave below the newest line, so that the list begins with a whole row while it is scrolled to
// the end. A very tall row stays partly visible instead. The space does not change while the user is reading elsewhere.
export function useSpareHeight({ results, newest, above, size, virtual }: Rows): number {
  const spare = useRef(0);
  const following = results.following.value && !newest;
  if (following) {
    const hidden = virtual.getTotalSize() - (virtual.scrollRect?.height || Infinity);
    const top = hidden + above;
    const row = hidden > 0 && virtual.getVirtualItemForOffset(top);
    const cut = row ? (row.start < top ? row.end : row.start) - top : 0;
    spare.current = cut < spareRowsMax * size.row ? cut : 0;
  }
  useChange(() => following && virtual.scrollToEnd(), [spare.current]);
  return spare.current;
}

let saving: ReturnType<typeof setTimeout> | undefined;

// Scrolls to the line in the URL, or to the user's previous position. Call the returned function after each scroll
// event to save the position in the browser history, so that the Back button restores it.
export function usePlace(rows: Rows, reading: Reading): () => void {
  const { results, box, virtual } = rows;
  useEffect(() => {
    const { at: ulid = results.search.line, offset } = results.start;
    const row = rows.find((l) => l.ulid === ulid);
    if (results.phase.value === "searching" || row < 0) return;
    if (ulid === results.search.line) {
      reading.active.value = rows.at(row).key;
      if (results.search.around) reading.look(rows.at(row), results.search.around);
    }
    if (offset === undefined) virtual.scrollToIndex(row, { align: "center" });
    else virtual.scrollToOffset((virtual.getOffsetForIndex(row, "start")?.[0] ?? 0) - offset);
  }, [results.phase.value]);
  return () => {
    const { scrollTop } = box.current!;
    const [first, range, address] = [virtual.getVirtualItemForOffset(scrollTop), results.range.value, location.search];
    const isWorthSaving = first && range && !rows.sort && !isAtNewest(rows);
    const place: Start | null = isWorthSaving ? { at: rows.at(first.index).ulid, offset: first.start - scrollTop, range } : null;
    clearTimeout(saving);
    saving = setTimeout(() => location.search === address && savePosition(place), savePlaceMs);
  };
}

// Returns a function that jumps to the oldest or newest matching line, loading that line first if necessary.
export function useJump({ results, version, lines, sort, top, virtual }: Rows): (side: Side) => void {
  const goal = useRef<Side | undefined>(undefined);
  const scrollTo = (side: Side) => (side === top ? virtual.scrollToOffset(0) : virtual.scrollToEnd());
  useLayoutEffect(() => {
    if (!goal.current || results.ends[goal.current].value !== "end") return;
    scrollTo(goal.current);
    goal.current = undefined;
  }, [version]);
  const jump = (side: Side) => {
    if (sort) return scrollTo(side);
    results.follow(side === "newer");
    // Lines are drawn in the frame after they arrive, so the jump may have to wait for lines that are already loaded.
    if (results.ends[side].value === "end" && lines === results.lines.all) return scrollTo(side);
    goal.current = side;
    void results.jump(side);
  };
  useChange(() => jump("newer"), [results.resumed.value]);
  return jump;
}

// Runs an effect whenever `deps` change, but not on the first render.
export function useChange(act: () => unknown, deps: unknown[]): void {
  const mounted = useRef(false);
  useLayoutEffect(() => {
    if (mounted.current) act();
    mounted.current = true;
  }, deps);
}

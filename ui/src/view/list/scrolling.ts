// Handles scroll events in the list of lines, and scrolls the list automatically when needed. Rows never
// scroll the list, because they are mounted again whenever they come near the screen. They use Reading.request instead.

import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Line } from "../../state/lines.ts";
import { savePosition } from "../../state/navigation.ts";
import type { Reading } from "../../state/reading.ts";
import type { Side, Start } from "../../state/results.ts";
import { edgePx, type Rows } from "./rows.ts";

const nearRows = 40;
const spareRowsMax = 3;
const layoutShiftPx = 50; // This allows for two rows of controls above the list.
const inputEvents = ["wheel", "pointerdown", "keydown"];
const settledFrames = 2; // Rows are measured in the frame after they are rendered, which may move a line again.
const savePlaceMs = 200; // Browsers limit how often the history can be updated.

export function useLoadingNearEnds({ results, lines, sort, newest, top, bottom, box, size, virtual }: Rows, reading: Reading): void {
  const inSight = virtual.range;
  const searching = results.phase.value === "searching"; // Read now, because the effect may run after the search ends.
  useEffect(() => {
    if (lines.length === 0 || sort || !inSight || searching || reading.request.peek()?.line) return;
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
    // A pending request may have emptied the list, which then seems to be at its end.
    const stays = results.paused || reading.request.value || rows.sort || rows.selected || reading.opened.value || reading.around.value.size > 0;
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
  const searching = results.phase.value === "searching";
  useLayoutEffect(() => {
    const { at: ulid = results.search.line, offset } = results.start;
    const line = !searching && rows.lines.find((l) => l.ulid === ulid);
    if (!line) return;
    if (ulid === results.search.line) {
      reading.active.value = line.key;
      if (results.search.around) reading.look(line, results.search.around);
    }
    reading.request.value = { line, top: offset };
  }, [searching]);
  return () => {
    const { scrollTop } = box.current!;
    const [first, range, address] = [virtual.getVirtualItemForOffset(scrollTop), results.range.value, location.search];
    const isWorthSaving = first && range && !rows.sort && !isAtNewest(rows);
    const place: Start | null = isWorthSaving ? { at: rows.at(first.index).ulid, offset: first.start - scrollTop, range } : null;
    clearTimeout(saving);
    saving = setTimeout(() => location.search === address && savePosition(place), savePlaceMs);
  };
}

const elementOf = (line: Line) => document.getElementById(`r${line.key}`);
const topOf = (row: Element) => row.getBoundingClientRect().top - row.closest("#list")!.getBoundingClientRect().top;

// Asks the list to keep a rendered line where it is while surrounding lines are inserted above it.
export function keepInPlace(line: Line, reading: Reading): void {
  reading.request.value = { line, top: topOf(elementOf(line)!) };
}

// Scrolls towards the position that was requested for a line. Returns true if there is nothing left to do.
function approach({ box, virtual, find }: Rows, line: Line, top: number | undefined): boolean {
  const [list, element] = [box.current!, elementOf(line)];
  if (!element) {
    const row = find((l) => l === line);
    if (row >= 0) virtual.scrollToIndex(row, { align: "center" });
    return row < 0;
  }
  const before = list.scrollTop;
  virtual.scrollToOffset(before + topOf(element) - (top ?? Math.max(0, list.clientHeight - element.offsetHeight) / 2));
  return Math.abs(list.scrollTop - before) < 1;
}

// Fulfils the pending request, and then clears it. A line is held in its position until its surrounding lines have
// loaded. Returns a function that jumps to the oldest or newest matching line, loading that line first if necessary.
export function useScrollRequest(rows: Rows, reading: Reading): (side: Side) => void {
  const { results, lines, sort, top, virtual } = rows;
  const request = reading.request.value;
  const scrollTo = (side: Side) => {
    reading.request.value = undefined;
    results.follow(side === "newer");
    if (side === top) virtual.scrollToOffset(0);
    else virtual.scrollToEnd();
  };
  // Lines are drawn in the frame after they arrive, so a jump may have to wait for lines that are already loaded.
  const isDrawn = (side: Side) => results.ends[side].value === "end" && lines === results.lines.all;
  const calm = useMemo(() => ({ frames: 0 }), [request]);
  useLayoutEffect(() => {
    if (request?.side && isDrawn(request.side)) scrollTo(request.side);
    if (!request?.line) return;
    const around = reading.around.value.get(request.line.key)?.results;
    const check = (frames: number) => {
      if (reading.request.peek() !== request) return;
      const isLoading = around?.phase.value === "searching" || around?.ends.older.value === "loading";
      calm.frames = approach(rows, request.line, request.top) && !isLoading ? calm.frames + frames : 0;
      if (calm.frames > settledFrames) reading.request.value = undefined;
      else frame = requestAnimationFrame(() => check(1));
    };
    let frame = 0;
    check(0);
    return () => cancelAnimationFrame(frame);
  });
  const jump = (side: Side) => {
    if (sort || isDrawn(side)) return scrollTo(side);
    results.follow(side === "newer");
    reading.request.value = { side };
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

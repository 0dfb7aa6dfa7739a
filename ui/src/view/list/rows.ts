// Maps the lines of a search to rows on the screen. Only the visible rows are rendered.

import { defaultRangeExtractor } from "@tanstack/virtual-core";
import { useCallback, useRef } from "preact/hooks";
import { sortOf } from "../../search/sort.ts";
import type { Line } from "../../state/lines.ts";
import type { Results, Side } from "../../state/results.ts";
import { useVirtual } from "../virtual.ts";
import { useTextSize } from "./look.ts";
import { useSelection } from "./selection.ts";

// The space above the first row and below the last one.
export const edgePx = { withText: 28, empty: 6 };
const headingsPx = 26; // This must match list.css.

export type Rows = ReturnType<typeof useRows>;

export function useRows(results: Results) {
  const sort = sortOf(results.search);
  const box = useRef<HTMLDivElement>(null);
  const version = results.version.value;
  const newest = results.search.newest && !sort;
  const lines = results.listed;
  const above = results.search.columns.length > 0 ? headingsPx : 0;
  const size = useTextSize(box);
  const flip = (n: number) => (newest ? lines.length - 1 - n : n); // Converts between line and row indexes.
  const at = useCallback((row: number): Line => lines[flip(row)]!, [lines, newest]);
  const find = (is: (line: Line) => boolean): number => {
    const n = lines.findIndex(is);
    return n < 0 ? n : flip(n);
  };
  const selected = useSelection(box, useCallback(() => results.follow(false), [results]));
  const newerPx = results.ends.newer.value === "end" ? edgePx.empty : edgePx.withText;
  const virtual = useVirtual<HTMLDivElement>({
    count: lines.length,
    getScrollElement: () => box.current,
    estimateSize: () => size.row,
    getItemKey: useCallback((row: number) => at(row).key, [at]),
    overscan: 8,
    paddingStart: above + (sort ? 0 : newest ? newerPx : edgePx.withText),
    paddingEnd: newest ? edgePx.withText : newerPx,
    scrollPaddingStart: above,
    anchorTo: "end",
    followOnAppend: !newest && results.following.value,
    scrollEndThreshold: results.following.value ? size.row : -1, // In pixels. -1 disables auto-scrolling.
    rangeExtractor: (range) => {
      const shown = defaultRangeExtractor(range);
      if (!selected) return shown;
      const held = [selected.from, selected.to].map((key) => find((l) => l.key === key)).filter((row) => row >= 0);
      return [...new Set([...shown, ...held])].sort((a, b) => a - b);
    },
  });
  const [top, bottom]: [Side, Side] = newest ? ["newer", "older"] : ["older", "newer"];
  return { results, version, sort, above, lines, newest, top, bottom, box, size, virtual, selected, at, find };
}

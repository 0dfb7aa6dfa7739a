// Computes the column layout and text size that all rows share.

import type { RefObject } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { serviceField } from "../../node/record.ts";
import { localTime } from "../../search/clock.ts";
import { followsRequest } from "../../search/request.ts";
import type { Line } from "../../state/lines.ts";
import type { Reading } from "../../state/reading.ts";
import type { Results } from "../../state/results.ts";
import { narrow, settings } from "../../state/settings.ts";
import { widthOf, type Shortener } from "../../text/short_names.ts";
import { leading, podLabels, Widths } from "./widths.ts";

export interface Column {
  name: string;
  width: number; // characters
}

export interface Look {
  dated: boolean; // True if times include the date, because some lines are not from today.
  raw: boolean; // True if lines are shown exactly as they were written.
  headed: boolean; // True if the user has chosen columns, in which case all columns have headings.
  columns: readonly (Column & { shorten: Shortener })[]; // The columns between the time and the text.
  widths: Widths;
  chars: number; // The number of characters of a line's text that are visible.
  isCramped?: boolean; // True if the list is narrow because the panel is open beside it.
  wrap?: boolean;
  follows?: boolean; // True if the lines belong to a single request.
  since?: number; // The time of that request's first line, once the line has been loaded.
}

// The maximum column widths, in characters.
const widthMost = { leading: 14, pod: 20, chosen: 32 };
const headingExtra = { leading: 2, chosen: 5 }; // Extra width for the sort arrow and the remove button.
const elapsedWidth = "  +119 min".length;
const crampedChars = 110;
const gap = 2;
const textWidth = { chars: 42, share: 0.5 }; // The columns shrink to leave the smaller of these widths to the text.
const shareBesidePanel = 0.35; // The panel shows the whole text, so the list leaves more space to the names.
const suffixWidth = "…k2xq7".length;
const phone = { scale: 13 / 11, gap: 1.5 }; // On a phone, the columns have a smaller font and gap. This must match list.css.
const edges = 4; // The combined padding on both sides of a row, in characters.

// `across` is the number of characters that fit in a row.
export function useLook(results: Results, reading: Reading, across: number): Look {
  const chosen = results.search.columns;
  const widths = useMemo(() => new Widths(chosen), [chosen]);
  for (const shown of [results, ...[...reading.around.value.values()].map((a) => a.results)]) {
    void shown.version.value;
    widths.see(shown.lines);
  }
  const { raw, wrap } = settings.value;
  const follows = followsRequest(results.search);
  const since = follows && results.ends.older.value === "end" ? results.lines.first?.time : undefined;
  const dated = !isToday(results.lines.first) || !isToday(results.lines.last);
  // The panel shows where the open line comes from, so a narrow list beside it gives that space to the text.
  // The pod stays, because it is short, and the host stays if the surrounding lines come from several.
  const isCramped = reading.opened.value && !narrow.value && across < crampedChars;
  const staysVisible = (name: string) =>
    ["level", serviceField, ...podLabels, ...chosen].includes(name) || (name !== "topic" && [...reading.around.value.values()].some((a) => a.hasSeveral(name)));
  const columns = columnsFor(chosen, widths, raw).filter(({ name }) => !isCramped || staysVisible(name));
  return useMemo(() => {
    const share = isCramped ? shareBesidePanel : textWidth.share;
    const fitted = narrowed(columns, across, timeWidth(dated, since), share).map((c) => ({ ...c, shorten: widths.shortener(c.name, c.width) }));
    const others = fitted.reduce((sum, c) => sum + c.width + gap, timeWidth(dated, since) + gap);
    const chars = Math.max(20, across - edges - (narrow.value ? 0 : others)); // Phones put columns above the text.
    return { dated, raw, headed: chosen.length > 0, columns: fitted, widths, chars, isCramped, wrap, follows, since };
  }, [dated, raw, wrap, follows, since, chosen, JSON.stringify(columns.map((c) => [c, widths.distinct(c.name)])), across, narrow.value, isCramped]);
}

// Narrows the columns until the text has enough space. The style sheet could do that too, but names can only be
// shortened properly if their width is known.
function narrowed(wanted: readonly Column[], across: number, time: number, textShare: number): Column[] {
  const columns = wanted.map((c) => ({ ...c }));
  const gaps = (columns.length + 1) * (narrow.value ? phone.gap : gap);
  const row = narrow.value ? across * phone.scale : across - Math.min(textWidth.chars, (across - edges) * textShare);
  const excess = columns.reduce((sum, c) => sum + c.width, edges + time + gaps) - row;
  // The service says more than the pod, so all but the pod's suffix gives way first.
  const pod = columns.some((c) => c.name === serviceField) && columns.find((c) => podLabels.includes(c.name));
  for (let n = 0; n < excess && columns.length > 0; n++) {
    const widest = pod && pod.width > suffixWidth ? pod : columns.reduce((a, b) => (b.width > a.width ? b : a));
    if (widest.width > suffixWidth) widest.width--;
  }
  return columns;
}

function columnsFor(chosen: readonly string[], widths: Widths, raw: boolean): Column[] {
  const headed = chosen.length > 0;
  // Omit the level column for raw lines, which show their own level. On a phone, chosen columns replace the others.
  const givesWay = (name: string) => !chosen.includes(name) && (name === "level" ? raw : headed && narrow.value);
  const first = leading.filter((name) => widths.isWorthShowing(name) && !givesWay(name));
  return [...new Set([...first, ...chosen])].map((name) => {
    const kind = chosen.includes(name) ? "chosen" : "leading";
    const needed = Math.max(widths.of(name), headed ? widthOf(name) + headingExtra[kind] : 0);
    return { name, width: Math.min(needed, widthMost[kind === "leading" && podLabels.includes(name) ? "pod" : kind]) };
  });
}

// Returns the value for grid-template-columns. The columns shrink first so that the text stays visible.
export function tracksOf({ dated, since, columns, isCramped }: Look): string {
  const text = narrow.value ? "minmax(0, 1fr)" : `minmax(min(36ch, ${isCramped ? 33 : 42}%), 1fr)`;
  return [`${timeWidth(dated, since)}ch`, ...columns.map((c) => `minmax(0, ${c.width}ch)`), text].join(" ");
}

function timeWidth(dated: boolean, since?: number): number {
  return (dated ? "2026-12-21 14:00:00.000" : "14:00:00.000").length + (since === undefined ? 0 : elapsedWidth);
}

function isToday(line: Line | undefined): boolean {
  return !line || localTime(line.time).date === localTime(Date.now()).date;
}

export interface TextSize {
  row: number; // px
  columns: number; // The number of characters that fit in a row.
}

// Measures the text size by rendering a hidden row.
export function useTextSize(box: RefObject<HTMLElement | null>): TextSize {
  const [size, setSize] = useState<TextSize>({ row: 22, columns: 100 });
  useLayoutEffect(() => {
    const measure = () => {
      const probe = document.createElement("div");
      probe.className = "row probe";
      probe.textContent = "0".repeat(100);
      box.current!.append(probe);
      const inner = document.createRange();
      inner.selectNodeContents(probe);
      const char = inner.getBoundingClientRect().width / 100;
      const row = probe.offsetHeight || 22;
      probe.remove();
      const columns = char > 0 ? Math.floor(box.current!.clientWidth / char) : 100;
      setSize((was) => (was.row === row && was.columns === columns ? was : { row, columns }));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  return size;
}

// A selection can span any number of rows, even while rows arrive or scroll out of sight. Its first and last
// rows are kept as elements, and the copied text comes from the lines themselves.

import { useEffect, useState } from "preact/hooks";
import { listen } from "../../base/wait.ts";
import type { Line } from "../../state/lines.ts";

export interface Selected {
  from: number; // keys of lines; the end may stand above the beginning
  to: number;
}

export function useSelection(box: { current: HTMLElement | null }, held: () => void) {
  const [selected, setSelected] = useState<Selected>();
  useEffect(() => {
    const changed = () => {
      const s = getSelection();
      const [from, to] = [keyOf(s?.anchorNode), keyOf(s && lastNodeOf(s))];
      if (!s || s.isCollapsed || from === undefined || to === undefined || !box.current) {
        setSelected(undefined);
        return;
      }
      held();
      setSelected((was) => (was?.from === from && was.to === to ? was : { from, to }));
    };
    return listen(document, "selectionchange", changed);
  }, [held]);
  return selected;
}

// A triple click selects up to the start of the next row, of which it holds nothing.
function lastNodeOf(s: Selection): Node | null {
  const isEmptyThere = s.focusOffset === 0 && s.focusNode instanceof Element && !s.toString().trim().includes("\n");
  return isEmptyThere ? s.anchorNode : s.focusNode;
}

function keyOf(node: Node | null | undefined): number | undefined {
  const on = node instanceof Element ? node : node?.parentElement;
  const id = on?.closest(".row")?.querySelector(".own")?.id;
  return id ? Number(id.slice(1)) : undefined;
}

// Whether the selection lies within the row's own cells, and holds all of its text.
function holdsWholeRow(key: number): boolean {
  const s = getSelection()!;
  const cells = document.querySelector(`#r${key} > .one`);
  const text = cells?.querySelector(".line")?.textContent?.replaceAll("\n", "").trim();
  return Boolean(text && cells!.contains(s.anchorNode) && s.toString().replaceAll("\n", "").includes(text));
}

// Whole rows are copied as their original lines, in display order. Undefined for a part of one row.
export function originalLines(s: Selected | undefined, rows: readonly Line[]): string | undefined {
  if (!s || (s.from === s.to && !holdsWholeRow(s.from))) return undefined;
  const [a, b] = [s.from, s.to].map((key) => rows.findIndex((l) => l.key === key));
  if (a! < 0 || b! < 0) return undefined;
  const lines = rows.slice(Math.min(a!, b!), Math.max(a!, b!) + 1);
  return lines.map((l) => l.line).join("\n") + (a === b ? "" : "\n");
}

export function copyInstead(e: ClipboardEvent, text: string | undefined): void {
  if (text === undefined) return;
  e.clipboardData?.setData("text/plain", text);
  e.preventDefault();
}

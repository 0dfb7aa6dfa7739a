// A selection can span any number of rows, even while rows are added or scroll out of view. The selection's first and
// last rows stay in the DOM, and the copied text is taken from the loaded lines instead of the DOM.

import { useEffect, useState } from "preact/hooks";
import { listen } from "../../base/wait.ts";
import type { Line } from "../../state/lines.ts";

export interface Selected {
  from: number; // `from` and `to` are line keys. `to` may be above `from` on the screen.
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

// A triple click extends the selection to the start of the next row, which must not count as selected.
function lastNodeOf(s: Selection): Node | null {
  const isEmptyThere = s.focusOffset === 0 && s.focusNode instanceof Element && !s.toString().trim().includes("\n");
  return isEmptyThere ? s.anchorNode : s.focusNode;
}

function keyOf(node: Node | null | undefined): number | undefined {
  const on = node instanceof Element ? node : node?.parentElement;
  const owner = on?.closest(".row")?.querySelector<HTMLElement>(".own > .one") ?? on?.closest<HTMLElement>("#line");
  return owner ? Number(owner.dataset.key) : undefined;
}

// Returns true if the selection lies within the row's own cells and contains all of the row's text.
function holdsWholeRow(key: number): boolean {
  const s = getSelection()!;
  const cells = document.querySelector(`#r${key} > .one`);
  const text = cells?.querySelector(".line")?.textContent?.replaceAll("\n", "").trim();
  return Boolean(text && cells!.contains(s.anchorNode) && s.toString().replaceAll("\n", "").includes(text));
}

// Returns the original lines of the selected rows in display order, or undefined if only part of one row is selected.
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

// Handles mouse and keyboard input in the list of lines and in the panel beside it.

import type { Line } from "../../state/lines.ts";
import type { Reading } from "../../state/reading.ts";
import type { Side } from "../../state/results.ts";
import { narrow } from "../../state/settings.ts";
import { byRows, isModified, step } from "../arrows.ts";
import type { Rows } from "./rows.ts";
import { narrowTo, selectedText } from "./selection_menu.tsx";

const doubleClickMs = 250;
let opening: ReturnType<typeof setTimeout> | undefined;

export const cancelOpening = (): void => clearTimeout(opening);

// Runs `act` after a short delay, unless another click calls cancelOpening() first.
export const unlessDoubleClick = (act: () => unknown): void => void (opening = setTimeout(act, doubleClickMs));

export function clicked(e: MouseEvent, rows: Rows, reading: Reading): void {
  const on = e.target as Element;
  const line = reading.find(Number(on.closest<HTMLElement>(".one")?.dataset.key), rows.results);
  if (!line || on.closest("summary") || getSelection()?.isCollapsed === false) return;
  reading.active.value = rows.at(Number(on.closest<HTMLElement>(".row")!.dataset.index)).key;
  rows.results.follow(false);
  // The panel would move or cover a word that the user is about to select with a double click.
  const mayBeDouble = !reading.opened.value && !narrow.value && on.closest(".line");
  if (mayBeDouble) unlessDoubleClick(() => (reading.opened.value = line));
  else toggle(line, rows, reading);
}

export function pressed(e: KeyboardEvent, rows: Rows, reading: Reading, jump: (side: Side) => void): void {
  const on = e.target as Element;
  const opened = reading.opened.value;
  if (isModified(e) || e.defaultPrevented || on.matches("input")) return;
  if ((e.key === "+" || e.key === "-") && narrowTo(selectedText(rows.results, reading)?.condition, e.key === "-")) return;
  if (e.key === "Escape" && opened && !rows.selected) {
    reading.opened.value = undefined;
    return e.stopPropagation(); // Escape would otherwise also stop a live view.
  }
  // Outside the list, other keys press buttons or scroll the details. The arrow keys also scroll a long text.
  if (on.id !== "list" && !(opened && /^(ArrowUp|ArrowDown|[jkc])$/.test(e.key) && !on.matches(".whole"))) return;
  const line = activeLine(rows, reading);
  if (e.key === "Home" || e.key === "End") jump(e.key === "Home" ? rows.top : rows.bottom);
  else if (["Enter", " ", opened ? "ArrowLeft" : "ArrowRight"].includes(e.key) && line) toggle(opened ?? line, rows, reading);
  else if (e.key === "c") toggleAround(rows, reading);
  // Skip the buttons at the ends of the list, because focusing them would scroll away from the open line.
  else if (e.key === "Tab" && !e.shiftKey && opened && reading.around.value.size === 0) document.querySelector<HTMLElement>("#line button")?.focus();
  else if (!move(e.key, rows, reading)) return;
  e.preventDefault();
}

const activeLine = ({ lines }: Rows, reading: Reading) => lines.find((l) => l.key === reading.active.value);

// Moves the cursor as `key` does, and returns false if the key does not move it. The open panel follows the cursor,
// and also visits the surrounding lines of the current row.
export function move(key: string, rows: Rows, reading: Reading): boolean {
  const { results, virtual, size } = rows;
  const list = rows.box.current!;
  const steps = byRows(Math.max(1, Math.floor(list.clientHeight / size.row) - 1));
  const here = rows.find((l) => l.key === reading.active.value);
  const firstInSight = virtual.getVirtualItemForOffset(list.scrollTop + rows.above + size.row - 1)?.index ?? 0;
  const next = step(steps, key, here < 0 ? firstInSight - 1 : here, rows.lines.length);
  if (next === undefined) return false;
  reading.request.value = undefined;
  results.follow(false);
  const opened = reading.opened.value;
  const around = opened && reading.around.value.get(reading.active.value!);
  const context = around ? [...around.on("older"), around.line, ...around.on("newer")] : [];
  const neighbour = context[context.indexOf(opened!) + steps[key]!];
  if (neighbour) {
    reading.opened.value = neighbour;
    list.querySelector(`[data-key="${neighbour.key}"]`)?.scrollIntoView({ block: "nearest" });
  } else if (!around || next !== here) {
    reading.active.value = rows.at(next).key;
    reading.opened.value &&= rows.at(next);
    virtual.scrollToIndex(next, { align: "auto" });
  }
  return true;
}

export function toggleAround(rows: Rows, reading: Reading): void {
  const line = activeLine(rows, reading);
  if (!line) return;
  rows.results.follow(false);
  reading.look(line, reading.around.value.has(line.key) ? "nothing" : "source");
  if (narrow.value) reading.opened.value = undefined; // On a phone, the panel would cover the surrounding lines.
}

function toggle(line: Line, { results }: Rows, reading: Reading): void {
  reading.opened.value = reading.opened.value === line ? undefined : line;
  if (reading.opened.value) results.follow(false); // Stop following so that the line stays in view.
}

// Shows a menu below selected text, with actions to filter by it, exclude it, search all logs for it, or copy it.

import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { listen } from "../../base/wait.ts";
import { inverted, type Condition } from "../../search/condition.ts";
import { findEverywhere } from "../../state/everywhere.ts";
import { addCondition, draft } from "../../state/page.ts";
import type { Reading } from "../../state/reading.ts";
import type { Results } from "../../state/results.ts";
import { conditionFor } from "../../state/selected_text.ts";
import { t } from "../../words/words.ts";
import { buttonsIn, leftRight, moveFocus } from "../arrows.ts";
import { Button } from "../controls.tsx";
import { CopyButton } from "../line/copy.tsx";

const searchedChars = 1000; // Longer text would not fit in a URL.
const marginPx = 6;

interface SelectedText {
  text: string;
  condition?: Condition; // The condition to add to the current search, or undefined if the text is not searchable.
  literal?: Condition; // The condition to use for a new search.
}

export function selectedText(results: Results, reading: Reading): SelectedText | undefined {
  const s = getSelection();
  const text = s?.toString().trim() ?? "";
  if (text === "") return undefined;
  const on = s!.anchorNode instanceof Element ? s!.anchorNode : s!.anchorNode?.parentElement;
  const line = reading.find(Number(on?.closest<HTMLElement>("[data-key]")?.dataset.key), results);
  if (!line || text.includes("\n") || text.length > searchedChars) return { text };
  const column = on?.closest<HTMLElement>("[data-name]")?.dataset.name;
  const condition = conditionFor(line, text, { column, regex: draft.peek().regex });
  return { text, condition, literal: conditionFor(line, text, { column }) };
}

// Adds the condition to the search (negated if `without` is set). Returns false if there was no condition to add.
export function narrowTo(condition: Condition | undefined, without: boolean): boolean {
  const wanted = condition && without ? inverted(condition) : condition;
  if (wanted) addCondition(wanted);
  return wanted !== undefined;
}

interface SelectionMenuProps {
  results: Results;
  reading: Reading;
  original: () => string | undefined; // Returns the original lines if whole rows are selected.
}

export function SelectionMenu({ results, reading, original }: SelectionMenuProps): JSX.Element | null {
  const self = useRef<HTMLDivElement>(null);
  useRedrawing();
  useLayoutEffect(() => void (self.current && place(self.current)));
  const selected = selectedText(results, reading);
  if (!selected) return null;
  const { text, condition, literal } = selected;
  return (
    <div
      id="selection"
      ref={self}
      role="toolbar"
      aria-label={t("Selected text")}
      onMouseDown={(e) => e.preventDefault()} // A mouse press would otherwise clear the selection.
      onKeyDown={(e) => moveFocus(e, leftRight, buttonsIn(e.currentTarget))}
    >
      {condition && <Button title={t("Only lines with this value")} onClick={() => narrowTo(condition, false)}>{t("Only")}</Button>}
      {condition && <Button title={t("Exclude lines with this value")} onClick={() => narrowTo(condition, true)}>{t("Exclude")}</Button>}
      {literal && <Button title={t("Search all logs for this value")} onClick={() => findEverywhere(literal)}>{t("Everywhere")}</Button>}
      <CopyButton key={text} text={() => original() ?? text}>{t("Copy")}</CopyButton>
    </div>
  );
}

// Re-renders the menu when the selection changes or moves. Pressing Escape clears the selection.
function useRedrawing(): void {
  const [, setLast] = useState<Event>();
  useLayoutEffect(() => {
    const list = document.getElementById("list")!;
    const escaped = (e: Event) => {
      if ((e as KeyboardEvent).key !== "Escape") return;
      e.stopPropagation(); // Escape would otherwise also stop a live view.
      getSelection()?.removeAllRanges();
      list.focus({ preventScroll: true });
    };
    const listeners = [
      listen(document, "selectionchange", setLast),
      ...[...document.querySelectorAll("#list, .panel, .whole")].map((box) => listen(box, "scroll", setLast)),
      listen(list.parentElement!, "keydown", escaped),
    ];
    return () => listeners.forEach((unlisten) => unlisten());
  }, []);
}

// Places the menu below the selection, because phones show their own menu above it. Hides the menu if the selection
// is off screen.
function place(menu: HTMLElement): void {
  const text = getSelection()!.getRangeAt(0).getBoundingClientRect();
  const box = menu.offsetParent!.getBoundingClientRect();
  const within = (at: number, most: number) => `${Math.max(marginPx, Math.min(at, most - marginPx))}px`;
  const fitsBelow = text.bottom + menu.offsetHeight + 2 * marginPx <= box.bottom;
  const top = fitsBelow ? text.bottom + marginPx : text.top - marginPx - menu.offsetHeight;
  menu.style.left = within(text.left - box.left, box.width - menu.offsetWidth);
  menu.style.top = within(top - box.top, box.height - menu.offsetHeight);
  menu.style.visibility = text.bottom < box.top || text.top > box.bottom ? "hidden" : "";
}

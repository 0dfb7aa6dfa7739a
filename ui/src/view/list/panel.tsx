// Shows the open line beside the list. On a phone, the panel covers the list.

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Line } from "../../state/lines.ts";
import { closeOnBack } from "../../state/navigation.ts";
import type { Reading } from "../../state/reading.ts";
import { narrow } from "../../state/settings.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Opened } from "../line/opened.tsx";
import { move, toggleAround } from "./input.ts";
import { PanelEdge } from "./panel_edge.tsx";
import type { Rows } from "./rows.ts";
import { useChange } from "./scrolling.ts";

export function LinePanel({ line, rows, reading }: { line: Line; rows: Rows; reading: Reading }): JSX.Element {
  const self = useRef<HTMLElement>(null);
  // The focused element disappears when the panel shows another line or closes, and when it covers the list.
  const keepFocus = () => {
    const at = document.activeElement;
    if (at === document.body || at === rows.box.current) ((narrow.value && self.current) || rows.box.current)?.focus({ preventScroll: true });
  };
  useLayoutEffect(keepFocus, [line]);
  useLayoutEffect(() => () => queueMicrotask(keepFocus), []);
  const close = () => (reading.opened.value = undefined);
  useLayoutEffect(() => (narrow.value ? closeOnBack(close) : undefined), [narrow.value, reading]);
  useChange(() => narrow.value && close(), [rows.results.search.columns]); // The panel would hide the new column.
  const around = reading.around.value.get(reading.active.value!);
  const icon = (sign: string, name: string, act: () => unknown) => <Button class="icon" aria-label={name} title={name} onClick={act}>{sign}</Button>;
  return (
    <section id="line" ref={self} tabindex={-1} aria-label={t("Line details")} data-key={line.key}>
      <div class="facts">
        <Button aria-pressed={around !== undefined} onClick={() => toggleAround(rows, reading)}>
          {t("Surrounding lines")}
        </Button>
        {icon("↑", t("Previous line"), () => move("ArrowUp", rows, reading))}
        {icon("↓", t("Next line"), () => move("ArrowDown", rows, reading))}
        {icon("×", t("Close the details"), close)}
      </div>
      <Opened key={line.key} line={line} around={around?.scope} />
      {!narrow.value && <PanelEdge />}
    </section>
  );
}

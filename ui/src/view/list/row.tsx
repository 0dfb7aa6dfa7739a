// Renders one line of the list, with its surrounding lines if they are shown.

import type { JSX } from "preact";
import type { Line } from "../../state/lines.ts";
import type { Reading } from "../../state/reading.ts";
import { Near } from "./near.tsx";
import { Cells, useMarks } from "./cells.tsx";
import type { Look } from "./look.ts";

interface RowProps {
  line: Line;
  index: number;
  top: number; // px
  look: Look;
  measure: (row: HTMLDivElement | null) => void;
  reading: Reading;
}

export function Row({ line, index, top, look, measure, reading }: RowProps): JSX.Element {
  const marks = useMarks(line.line);
  const opened = reading.opened.value === line;
  const around = reading.around.value.get(line.key);
  const active = reading.active.value === line.key;
  const style = { transform: `translateY(${top}px)` };
  return (
    <div class={around ? "row around" : "row"} ref={measure} data-index={index} role="rowgroup" style={style}>
      {around && <Near side="older" around={around} look={look} reading={reading} />}
      <div id={`r${line.key}`} class="own" role="row" aria-rowindex={index + (look.headed ? 2 : 1)} aria-expanded={opened} aria-selected={active}>
        <div class="one" data-level={line.level} data-key={line.key}>
          <Cells line={line} marks={marks} look={look} />
        </div>
      </div>
      {around && <Near side="newer" around={around} look={look} reading={reading} />}
    </div>
  );
}

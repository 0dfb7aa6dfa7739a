// Shows a line's fields, each with buttons to filter by its value, exclude its value, or show it as a column.

import type { JSX } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { fieldIs, labelName } from "../../search/condition.ts";
import type { Line } from "../../state/lines.ts";
import { findEverywhere } from "../../state/everywhere.ts";
import { addCondition } from "../../state/page.ts";
import type { Field } from "../../text/field.ts";
import { withWrapped } from "../../text/fields.ts";
import { LineText } from "../../text/line_view.tsx";
import { number, t } from "../../words/words.ts";
import { buttonsIn, homeEnd, leftRight, moveFocus, setTabStop, upDown } from "../arrows.ts";
import { Button } from "../controls.tsx";
import { ChartButton } from "../numbers/offer.tsx";
import { useVirtual } from "../virtual.ts";
import { ColumnButton } from "./column_button.tsx";
import { Frames } from "./frames.tsx";
import { idLinks } from "./id_link.tsx";

const shownMax = 60; // Longer lists go into a scrolling box that renders only the visible rows.
const rowPx = 21; // An estimated row height that is sufficient for most rows.
const valueChars = 2000;
const internalLabel = /^(oklog|otel\.scope|telemetry)\./;

interface Named extends Pick<Field, "name" | "value"> {
  asked: string; // The name to use for this field in a condition.
  hidden: boolean; // True if a label or a format's field with the same name shadows this field.
  isAbove?: boolean; // True for a stack trace that is shown in its own box.
}

export function Fields({ line, fields, stack }: { line: Line; fields: readonly Field[]; stack: string }): JSX.Element {
  const all = useMemo(() => namesOf(line, fields).map((f) => ({ ...f, isAbove: stack !== "" && f.value?.replaceAll("\r\n", "\n") === stack })), [line]);
  const [part, setPart] = useState("");
  if (all.length <= shownMax) return <FieldTable fields={all} />;
  const fit = part === "" ? all : all.filter((f) => `${f.name}=${f.value}`.includes(part));
  return (
    <>
      <input
        type="search"
        class="part"
        aria-label={t("Find a field")}
        placeholder={t("Find one of {n} fields", { n: number(all.length) })}
        value={part}
        onInput={(e) => setPart(e.currentTarget.value)}
      />
      <ScrollingFields key={part} fields={fit} />
    </>
  );
}

function ScrollingFields({ fields }: { fields: readonly Named[] }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const rows = useVirtual<HTMLTableRowElement>({
    count: fields.length,
    getScrollElement: () => box.current,
    estimateSize: () => rowPx,
    initialRect: { width: 0, height: innerHeight / 2 },
    overscan: 5,
  });
  const shown = rows.getVirtualItems();
  const [first, last] = [shown[0], shown[shown.length - 1]];
  return (
    <div class="many" ref={box}>
      <div style={{ height: `${rows.getTotalSize()}px`, paddingTop: `${first?.start ?? 0}px` }}>
        <FieldTable
          fields={fields.slice(first?.index ?? 0, (last?.index ?? -1) + 1)}
          from={first?.index}
          measure={rows.measureElement}
        />
      </div>
    </div>
  );
}

interface FieldTableProps {
  fields: readonly Named[];
  from?: number; // The index of this table's first field among all of the line's fields.
  measure?: (row: HTMLTableRowElement | null) => void;
}

function FieldTable({ fields, from = 0, measure }: FieldTableProps): JSX.Element {
  return (
    <table class="fields" onKeyDown={arrowed} onFocusIn={(e) => setTabStop(e.currentTarget, e.target)}>
      <tbody>
        {fields.map((f, i) => (
          <tr key={from + i} ref={measure} data-index={from + i}>
            <FieldCells {...f} stop={i === 0} />
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function arrowed(e: KeyboardEvent): void {
  const own = buttonsIn((e.target as Element).closest("tr")!);
  const column = own.indexOf(e.target as HTMLElement);
  moveFocus(e, leftRight, own);
  moveFocus(e, { ...upDown, ...homeEnd }, [...(e.currentTarget as HTMLTableElement).rows].map((row) => buttonsIn(row)[column]));
}

// `stop` is true if this row is the table's tab stop.
function FieldCells({ name, value, asked, hidden, isAbove, stop }: Named & { stop: boolean }): JSX.Element {
  const is = value === null ? undefined : fieldIs(asked, value, { hidden });
  const not = value === null ? undefined : fieldIs(asked, value, { hidden, not: true });
  return (
    <>
      <th scope="row">
        <LineText text={name} />
      </th>
      <td>
        <span class="value">
          {value === null ? <i>null</i> : <Frames text={isAbove ? `${value.split(/[\r\n]/)[0]} …` : value} to={valueChars} decorate={idLinks(false)} />}
        </span>
        <span class="acts">
          {is && (
            <Button title={t("Only lines with this value")} tabindex={stop ? 0 : -1} onClick={() => addCondition(is)}>
              +
            </Button>
          )}
          {not && <Button title={t("Exclude lines with this value")} tabindex={-1} onClick={() => addCondition(not)}>−</Button>}
          {value && (
            <Button title={t("Search all logs for this value")} tabindex={-1} onClick={() => findEverywhere({ kind: "and", text: value })}>
              <svg viewBox="0 0 12 12" aria-hidden="true">
                <path d="M8 8l3 3M5 1.5a3.5 3.5 0 1 1 0 7a3.5 3.5 0 1 1 0-7" />
              </svg>
            </Button>
          )}
          <ColumnButton name={name} tabindex={stop && !is ? 0 : -1} />
          <ChartButton name={hidden ? `text.${name}` : asked} value={value} />
        </span>
      </td>
    </>
  );
}

// The topic, the labels and the format's fields are listed first, because they take precedence over a field with the same name.
// Internal labels say little about the event, so they come last.
function namesOf({ topic, labels = [], formatFields = [] }: Line, fields: readonly Field[]): Named[] {
  const known = new Set(["topic", ...[...labels, ...formatFields].map(([name]) => name)]);
  const isRepeated = (f: Field) => formatFields.some(([name, value]) => name === f.name && value === f.value);
  const labelled = (internal: boolean) =>
    labels.filter(([name]) => internalLabel.test(name) === internal).map(([name, value]) => ({ name, value, asked: labelName(name), hidden: false }));
  return [
    { name: "topic", value: topic, asked: "topic", hidden: false },
    ...labelled(false),
    ...formatFields.map(([name, value]) => ({ name, value, asked: name, hidden: false })),
    ...withWrapped(fields).filter((f) => !isRepeated(f)).map((f) => ({ name: f.name, value: f.value, asked: f.name, hidden: known.has(f.name) })),
    ...labelled(true),
  ];
}

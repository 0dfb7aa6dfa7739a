// What a row shows of a line: its time, its level, where it comes from, the fields that are wanted as columns, and as
// much of its text as there is room for.

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { localTime } from "../../search/clock.ts";
import { isSameTime } from "../../search/same_time.ts";
import { knownValue, valueOf } from "../../state/line_values.ts";
import type { Line } from "../../state/lines.ts";
import { matchers } from "../../state/page.ts";
import type { Field, Span } from "../../text/field.ts";
import { fieldsOf } from "../../text/fields.ts";
import { cut, LineText } from "../../text/line_view.tsx";
import { overlaps, union } from "../../text/ranges.ts";
import { readable } from "../../text/readable.ts";
import { reach, withoutCr } from "../../text/visible.ts";
import { number, t } from "../../words/words.ts";
import { levels } from "../bars/levels.ts";
import type { Look } from "./look.ts";
import { fitting, leading } from "./widths.ts";

const textChars = 2048; // of a line, in a row
const cellChars = 200;
const arrangedChars = 16 * 1024; // a longer line is shown raw: reading its fields would slow down scrolling

interface CellsProps {
  line: Line;
  marks: readonly number[];
  look: Look;
}

// The text of a row.
interface Shown {
  text: string;
  marks: readonly number[];
  quietFrom: number; // where the message ends
  levelMatches?: boolean; // the text had a match where it names its level
}

export function Cells({ line, marks, look }: CellsProps): JSX.Element {
  return useMemo(() => draw(line, marks, look), [line, marks, look]);
}

function draw(line: Line, marks: readonly number[], look: Look): JSX.Element {
  const { date, time } = localTime(line.time);
  const text = withoutCr(line.line);
  const arranges = !look.raw && text.length <= arrangedChars;
  const fields = arranges || look.headed ? fieldsOf(text) : [];
  const shown = (arranges && arranged(line, fields, marks, look)) || { text, marks, quietFrom: text.length };
  const origin = [line.topic, ...(line.labels ?? []).map(([name, value]) => `${name}=${value}`)].join("\n");
  return (
    <>
      <div class="time" role="gridcell" title={`${date} ${time}`}>
        {look.dated && <span class="date">{date} </span>}
        {time}
      </div>
      {look.columns.map(({ name }) => {
        const value = valueOf(line, name, look.headed ? fields : []).slice(0, cellChars);
        const isLeading = leading.includes(name);
        return (
          <div class={isLeading ? name : "field"} role="gridcell" data-name={name} title={isLeading ? origin : value}>
            <LineText text={value} ranges={name === "level" && shown.levelMatches ? [0, value.length] : none} />
          </div>
        );
      })}
      <div class="line" role="gridcell">
        <Beginning {...shown} continues={line.continuation} chars={look.chars} />
      </div>
    </>
  );
}

// Undefined if that would leave nothing, or hide why the line matches.
function arranged(line: Line, fields: readonly Field[], marks: readonly number[], look: Look): Shown | undefined {
  const names = look.columns.map((c) => c.name);
  const { message, details, levelAt } = readable(withoutCr(line.line), fields, {
    level: levels.find((level) => level === line.level) ?? "",
    host: knownValue(line, "host") ?? "",
    columns: look.headed ? names.filter((name) => knownValue(line, name) === undefined) : [],
    isRowTime: (date) => isSameTime(date, line.time),
    marks,
  });
  const front = message.text + (details.text === "" || details.text.startsWith("\n") ? "" : " ");
  const moved = [...message.marks(marks), ...details.marks(marks).map((at) => at + front.length)];
  const levelMatches = levelAt && overlaps(marks, levelAt);
  const text = front + details.text;
  if ((text === "" && !look.headed) || (marks.length > 0 && moved.length === 0 && !levelMatches)) return undefined;
  return { text, marks: moved, quietFrom: message.text.length, levelMatches };
}

// The part that a row skips, so that the first match is in sight. If that lies behind the message, the message stays in
// front as far as there is room, and the matching field follows it.
function skipped({ text, marks, quietFrom }: Shown, chars: number): Span {
  const [first = 0, end = 0] = marks;
  const length = Math.min(end - first, chars / 2);
  if (reach(text, 0, fitting(text, chars - 4)) >= first + length) return [0, 0];
  if (first < quietFrom) return [0, cut(text, Math.max(0, first - Math.floor((chars - length) * 0.75)))];
  const field = Math.max(quietFrom, text.lastIndexOf(" ", first) + 1, first - Math.floor(chars / 4));
  const room = Math.max(0, Math.floor(chars - 5 - (first - field) - length));
  return [cut(text, Math.min(quietFrom, fitting(text, room))), cut(text, field)];
}

function Beginning({ continues, chars, ...shown }: Shown & { continues: boolean; chars: number }) {
  const { text, marks, quietFrom } = shown;
  const [kept, from] = skipped(shown, chars);
  const to = cut(text, reach(text, from, textChars));
  const part = (a: number, b: number) => a < b && <LineText text={text} from={a} to={b} ranges={marks} />;
  return (
    <>
      {continues && <span class="sign" title={t("continues the previous line")}>↳</span>}
      {part(0, kept)}
      {from > kept && (
        <span class="sign" title={t("{n} characters left out", { n: number(from - kept) })}>{kept ? " …" : "…"}</span>
      )}
      {part(from, Math.min(to, quietFrom))}
      {to > quietFrom && <span class="details">{part(Math.max(from, quietFrom), to)}</span>}
    </>
  );
}

const none: readonly number[] = [];

// The matches in a line, as pairs of offsets. They may arrive a moment later.
export function useMarks(line: string): readonly number[] {
  const [marks, setMarks] = useState(none);
  const by = matchers.value;
  useLayoutEffect(() => {
    let wanted = true;
    for (const one of by) {
      one.find(line, (found) => {
        if (wanted && found.length > 0) setMarks((others) => union(others, found));
      });
    }
    return () => {
      wanted = false;
    };
  }, [by, line]);
  return marks;
}

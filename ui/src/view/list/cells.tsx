// Renders a row's cells, which show the line's time, level, origin, field columns, and as much of its text as fits.

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { serviceField } from "../../node/record.ts";
import { localTime } from "../../search/clock.ts";
import { isSameTime } from "../../search/same_time.ts";
import { knownValue, valueOf } from "../../state/line_values.ts";
import type { Line } from "../../state/lines.ts";
import { matchers } from "../../state/page.ts";
import type { Field, Span } from "../../text/field.ts";
import { fieldsOf } from "../../text/fields.ts";
import { longIdsIn } from "../../text/ids.ts";
import { cut, LineText, type Decorator } from "../../text/line_view.tsx";
import { Name } from "../../text/name.tsx";
import { overlaps, union } from "../../text/ranges.ts";
import { readable } from "../../text/readable.ts";
import { nestedException, stackOf, type Stack } from "../../text/stack.ts";
import { reach, withoutCr } from "../../text/visible.ts";
import { measured } from "../../words/quantities.ts";
import { lineCount, number, t } from "../../words/words.ts";
import { levels } from "../bars/levels.ts";
import { Frames } from "../line/frames.tsx";
import type { Look } from "./look.ts";
import { cellChars, fitting, leading, podLabels } from "./widths.ts";

const textChars = 2048; // The maximum number of characters of a line that a row shows.
const arrangedChars = 16 * 1024; // Longer lines are shown raw, because parsing them would slow down scrolling.
export const stackChars = 128 * 1024; // This higher limit applies to indented multi-line text, such as stack traces.
const idChars = { least: 16, kept: 6 }; // IDs with at least `least` characters may be cut to `kept` characters.

interface CellsProps {
  line: Line;
  marks: readonly number[];
  look: Look;
}

// The text that a row displays.
interface Shown {
  text: string;
  marks: readonly number[];
  quietFrom: number; // The offset at which the message ends.
  levelMatches?: boolean; // True if the search matched the level name in the original text.
  stack?: Stack;
}

export function Cells({ line, marks, look }: CellsProps): JSX.Element {
  return useMemo(() => draw(line, marks, look), [line, marks, look]);
}

function draw(line: Line, marks: readonly number[], look: Look): JSX.Element {
  const { date, time } = localTime(line.time);
  const text = withoutCr(line.line);
  const arranges = !look.raw && text.length <= (/(\n|\\n)(\s|\\t)/.test(text.slice(0, arrangedChars)) ? stackChars : arrangedChars);
  const fields = arranges || look.headed ? fieldsOf(text) : [];
  const shown = (arranges && arranged(line, fields, marks, look)) || { text, marks, quietFrom: text.length };
  const message = shown.text.slice(0, shown.quietFrom);
  const showsException = look.raw || look.wrap || shown.stack?.thrown.some((one) => !message.includes(one));
  const nested = !showsException && nestedException(message);
  const origin = [line.topic, ...(line.labels ?? []).map(([name, value]) => `${name}=${value}`)].join("\n");
  return (
    <>
      <div class="time" role="gridcell" title={`${date} ${time}`}>
        {look.dated && <span class="date">{date} </span>}
        {time}
        {look.since !== undefined && (
          <span class="elapsed" title={t("Time since the first line")}>
            {line.time >= look.since && "+"}
            {measured((line.time - look.since) / 1000, "seconds")}
          </span>
        )}
      </div>
      {look.columns.map(({ name, shorten }) => {
        const value = valueOf(line, name, look.headed ? fields : []).slice(0, cellChars);
        const isLeading = leading.includes(name);
        return (
          <div class={podLabels.includes(name) ? "host" : isLeading ? name.replace(serviceField, "topic") : "field"} role="gridcell" data-name={name} title={isLeading ? origin : value}>
            {name === "level" ? <LineText text={value} ranges={shown.levelMatches ? [0, value.length] : none} /> : <Name text={value} shorten={shorten} skipped={look.widths.repeated(name, value, line)} />}
          </div>
        );
      })}
      <div class={shown.stack || nested ? "line stacked" : look.follows ? "line followed" : "line"} role="gridcell">
        <Beginning {...shown} continues={line.continuation} look={look} />
        {shown.stack && <Thrown {...shown.stack} message={message} wrap={look.wrap} />}
        {nested && <Exception text={nested} isCause />}
      </div>
    </>
  );
}

// Reformats a line for display. Returns undefined if the result would be empty or would hide the match.
function arranged(line: Line, fields: readonly Field[], marks: readonly number[], look: Look): Shown | undefined {
  const names = look.columns.map((c) => c.name);
  const stack = stackOf(withoutCr(line.line), fields);
  const isTold = look.wrap || stack?.thrown.some((one) => one.includes(line.line.slice(marks[0], marks[1])));
  // Stack frames are kept in the text only if they contain a match that is not visible elsewhere.
  const hidden = fields.find((f) => f.name === stack?.field)?.written ?? [line.line.indexOf("\n"), Infinity];
  const brief = stack && (isTold || !overlaps(marks.slice(0, 2), hidden));
  const columns = look.headed ? names.filter((name) => knownValue(line, name) === undefined) : [];
  const { message, details, levelAt } = readable(withoutCr(line.line), fields, {
    level: levels.find((level) => level === line.level) ?? "",
    host: knownValue(line, "host") ?? "",
    service: line.service,
    formatFields: line.formatFields,
    columns: brief && stack.field ? [...columns, stack.field] : columns,
    isRowTime: (date) => isSameTime(date, line.time),
    marks: brief ? none : marks,
    brief,
  });
  const front = message.text + (details.text === "" || details.text.startsWith("\n") ? "" : " ");
  const moved = [...message.marks(marks), ...details.marks(marks).map((at) => at + front.length)];
  const levelMatches = levelAt && overlaps(marks, levelAt);
  const text = front + details.text;
  if ((text === "" && !look.headed && !stack) || (marks.length > 0 && moved.length === 0 && !levelMatches && !(brief && isTold))) return undefined;
  return { text, marks: moved, quietFrom: message.text.length, levelMatches, stack };
}

// Returns the range that a row omits so that the first match is visible. If the match comes after the message, the
// row shows as much of the message as fits, followed by the matching field. When the search is for a request ID, the
// ID itself is shortened instead.
function skipped({ text, marks, quietFrom }: Shown, { chars, follows }: Look): Span {
  const [first = 0, end = 0] = marks;
  if (follows && end < textChars) {
    const isInTheWay = end - first >= idChars.least && text.length > chars;
    return isInTheWay ? [cut(text, first + idChars.kept), end] : [0, 0];
  }
  const length = Math.min(end - first, chars / 2);
  if (reach(text, 0, fitting(text, chars - 4)) >= first + length) return [0, 0];
  if (first < quietFrom) return [0, cut(text, Math.max(0, first - Math.floor((chars - length) * 0.75)))];
  const field = Math.max(quietFrom, text.lastIndexOf(" ", first) + 1, first - Math.floor(chars / 4));
  const room = Math.max(0, Math.floor(chars - 5 - (first - field) - length));
  return [cut(text, Math.min(quietFrom, fitting(text, room))), cut(text, field)];
}

// The style sheet shortens these IDs, so they are still selected and copied in full. An ID with a match stays whole.
const shortIds = (marks: readonly number[]): Decorator => (text, from, to) =>
  longIdsIn(text, from, to)
    .filter((id) => !overlaps(marks, [id.from, id.to]))
    .map((id) => ({ ...id, wrap: (content) => <span class="short-id">{content}</span> }));

function Beginning({ continues, look, ...shown }: Shown & { continues: boolean; look: Look }) {
  const { text, marks, quietFrom } = shown;
  const [kept, from] = skipped(shown, look);
  const to = cut(text, reach(text, from, textChars));
  const decorate = !look.raw && !look.wrap && text.length > look.chars ? shortIds(marks) : undefined;
  const plain = (a: number, b: number) => a < b && <LineText text={text} from={a} to={b} ranges={marks} broken={look.wrap} decorate={decorate} />;
  const part = (a: number, b: number) => [
    plain(a, Math.min(b, quietFrom)),
    b > quietFrom && <span class="details">{plain(Math.max(a, quietFrom), b)}</span>,
  ];
  return (
    <>
      {continues && <span class="sign" title={t("continues the previous line")}>↳</span>}
      {part(0, kept)}
      {from > kept && (
        <span class="sign" title={t("{n} characters omitted", { n: number(from - kept) })}>{kept && !look.follows ? " …" : "…"}</span>
      )}
      {part(from, to)}
    </>
  );
}

// Shows the exception and its root cause below the message, or the whole stack trace if line wrapping is on.
function Thrown({ text, field, thrown, message, wrap }: Stack & { message: string; wrap?: boolean }): JSX.Element {
  const marks = useMarks(wrap ? text : "");
  const second = text.indexOf("\n") + 1;
  const isSaid = (one: string) => message.includes(one) || (!field && text.slice(0, second).includes(one));
  if (wrap) return <div><Frames text={text} from={isSaid(text.slice(0, second).trim()) ? second : 0} to={stackChars} marks={marks} /></div>;
  if (thrown.every(isSaid)) return <span class="sign"> ↵ {lineCount(text.split("\n").length)}</span>;
  return <>{thrown.map((one, i) => !isSaid(one) && <Exception text={one} isCause={i > 0} />)}</>;
}

function Exception({ text, isCause }: { text: string; isCause: boolean }): JSX.Element {
  return (
    <div class="thrown">
      {isCause && <span class="feed">{t("caused by")} </span>}
      <LineText text={text} ranges={useMarks(text)} />
    </div>
  );
}

const none: readonly number[] = [];

// Returns the matches in a line as pairs of offsets. The matches may be computed asynchronously.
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

// Shows a few lines outside the main list, such as on a dashboard. Each line shows its time, service, message and fields.

import type { ComponentChildren, JSX } from "preact";
import type { LogRecord } from "../../node/record.ts";
import { moment } from "../../search/clock.ts";
import { isSameTime } from "../../search/same_time.ts";
import { fieldsOf } from "../../text/fields.ts";
import { LineText } from "../../text/line_view.tsx";
import { readable } from "../../text/readable.ts";
import { levelColour, levels } from "../bars/levels.ts";
import "./few_lines.css";

const readChars = 16 * 1024;
const shownChars = 400;

type Link = (line: LogRecord, content: ComponentChildren) => ComponentChildren; // Wraps a line in a link.

export function FewLines({ lines, link = (_, content) => content }: { lines: readonly LogRecord[]; link?: Link }): JSX.Element {
  return <ol class="rows few-lines" tabindex={0}>{lines.map((line) => <BriefLine record={line} link={link} />)}</ol>;
}

function BriefLine({ record, link }: { record: LogRecord; link: Link }): JSX.Element {
  const line = record.line.slice(0, readChars);
  const level = levels.find((l) => l === record.level) ?? "";
  const isRowTime = (date: string) => isSameTime(date, record.time);
  const { message, details } = readable(line, fieldsOf(line), { ...record, level, host: "", columns: [], marks: [], isRowTime });
  const brief = ({ text }: { text: string }) => <LineText text={text} to={Math.min(text.length, shownChars)} />;
  const content = (
    <>
      <small class="origin">{moment(record.time)} {level.padEnd(5)}{record.service && <b> <LineText text={record.service} /></b>}</small>{" "}
      <span class="brief">{brief(message)} <small>{brief(details)}</small></span>
    </>
  );
  return <li style={{ "--level": levelColour(level) }}>{link(record, content)}</li>;
}

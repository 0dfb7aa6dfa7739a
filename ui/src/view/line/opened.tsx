// Shows the full text and the fields of the open line.

import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { localTime } from "../../search/clock.ts";
import { withFixedTimes } from "../../search/range.ts";
import { toAddress, type Scope } from "../../search/search.ts";
import { sortOf, withSort } from "../../search/sort.ts";
import type { Line } from "../../state/lines.ts";
import { results } from "../../state/page.ts";
import { searchAround } from "../../state/reading.ts";
import { reportSuffix } from "../../state/report_link.ts";
import { fieldsOf } from "../../text/fields.ts";
import { cut, LineText } from "../../text/line_view.tsx";
import { stackOf } from "../../text/stack.ts";
import { reach, withoutCr } from "../../text/visible.ts";
import { counted, joined, number, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { stackChars, useMarks } from "../list/cells.tsx";
import { CopyButton } from "./copy.tsx";
import { Fields } from "./fields.tsx";
import { Frames } from "./frames.tsx";
import { idLinks } from "./id_link.tsx";

const firstChars = 8 * 1024; // The number of characters that are rendered in the first frame.
const shownChars = 32 * 1024; // The number of characters rendered in the next frame, and added on each request for more.

// `around` is set while the list shows surrounding lines next to this line.
export function Opened({ line, around }: { line: Line; around?: Scope }): JSX.Element {
  const marks = useMarks(line.line);
  const text = withoutCr(line.line);
  const fields = useMemo(() => fieldsOf(text), [text]);
  const inField = useMemo(() => stackOf("", fields)?.text ?? "", [fields]);
  const cause = useMemo(() => stackOf(text.slice(0, stackChars), fields)?.thrown[1], [text]); // It may be far down in the trace.
  const stackMarks = useMarks(inField);
  return (
    <div class="panel">
      <div class="facts">
        <b><LineText text={joined(localTime(line.time).time, line.level, line.service)} /></b>
        <CopyButton text={() => line.line}>{t("Copy line")}</CopyButton>
        <CopyButton text={() => linkTo(line, around)}>{t("Copy link")}</CopyButton>
      </div>
      {cause && <p class="cause">{t("caused by")} <LineText text={cause} /></p>}
      {inField && <Whole text={inField} marks={stackMarks} />}
      <Whole text={text} marks={marks} />
      <Fields line={line} fields={fields} stack={inField} />
      <div class="facts">
        {!Number.isNaN(line.time) && <span>{new Date(line.time).toISOString()}</span>}
        <span>{line.ulid}</span>
        <span>{counted(line.line.length, "1 character", "{n} characters")}</span>
        {line.continuation && <span>{t("continues the previous line")}</span>}
      </div>
    </div>
  );
}

// Returns a link that opens these results with an absolute time range and this line highlighted. A surrounding line
// may not match the search, so its link searches the sources of the surrounding lines instead.
function linkTo(line: Line, around: Scope | undefined): string {
  const shown = results.value;
  const isMatch = shown.lines.all.includes(line);
  const here = isMatch ? { ...withFixedTimes(shown.search, shown.covered()), around } : searchAround(line, around ?? "source");
  const linked = { ...(sortOf(shown.search) ? here : withSort(here, "")), line: line.ulid };
  return new URL(toAddress(linked) + reportSuffix(linked), location.href).href;
}

// Keyboard users can scroll only a box that can receive the focus.
function focusableIfScrolling(box: HTMLElement | null): void {
  if (box && box.scrollHeight > box.clientHeight) box.tabIndex = 0;
}

function Whole({ text, marks }: { text: string; marks: readonly number[] }): JSX.Element {
  // Show the text from the beginning, unless the first match is too far into it. The matches may arrive late.
  const first = marks[0] ?? 0;
  const [fromStart, showFromStart] = useState(false);
  const begin = fromStart || first < reach(text, 0, shownChars) ? 0 : cut(text, first - 200);
  const [length, setLength] = useState(firstChars);
  useEffect(() => setLength(shownChars), []);
  const end = cut(text, reach(text, begin, length));
  return (
    <>
      <div class="whole" ref={(box) => focusableIfScrolling(box)}>
        <Frames text={text} from={begin} to={end} marks={marks} decorate={idLinks(true)} />
      </div>
      {(begin > 0 || end < text.length) && (
        <div class="facts">
          <span>
            {begin > 0
              ? t("showing {from} to {to}", { from: number(begin + 1), to: number(end) })
              : t("showing the first {n}", { n: number(end) })}
          </span>
          {begin > 0 && <Button onClick={() => showFromStart(true)}>{t("Show from the start")}</Button>}
          {end < text.length && <Button onClick={() => setLength(length + shownChars)}>{t("Show more")}</Button>}
        </div>
      )}
    </>
  );
}

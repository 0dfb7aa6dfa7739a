// For an empty result, shows the newest matches before the time range, or how far back the search has found none.

import type { JSX } from "preact";
import type { LogRecord } from "../../node/record.ts";
import { dateAndTime, localTime } from "../../search/clock.ts";
import { reaching, wider } from "../../search/range.ts";
import { forbiddenTopics, notices } from "../../state/notices.ts";
import { go, lookBack } from "../../state/page.ts";
import type { Results } from "../../state/results.ts";
import { cut, LineText } from "../../text/line_view.tsx";
import { bytes } from "../../words/quantities.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { useMarks } from "../list/cells.tsx";

const lineChars = 240;
const leadChars = 20;

export function FurtherBack({ results }: { results: Results }): JSX.Element {
  return <div id="further" role="status"><Outcome results={results} /></div>;
}

function Outcome({ results }: { results: Results }): JSX.Element | null {
  const looker = lookBack.value;
  if (!looker) {
    // Older nodes do not report the time range that they searched.
    const more = wider(results.search, results.range.value);
    return more ? <Button onClick={() => go(more)}>{t("Search further back")}</Button> : null;
  }
  const looked = looker.looked.value;
  switch (looked.state) {
    case "none":
      // Omit this message next to a hint or a warning about the search, where it could falsely reassure the user.
      return forbiddenTopics.value || notices.value.some((n) => n.about === "hint") ? null : <p>{t("No earlier lines match either.")}</p>;
    case "found":
      return <Found lines={looked.lines} results={results} />;
    case "looking":
      return <p>{t("Searching before {time} …", { time: dayAndMinute(looked.reached) })}</p>;
    case "bucket":
      return <Button onClick={() => void looker.run()}>{t("No matches on disk since {time}. Search the bucket", { time: dayAndMinute(looked.reached) })}</Button>;
    case "paused": {
      const values = { time: dayAndMinute(looked.reached), size: bytes(looked.restBytes ?? 0) };
      return (
        <Button onClick={() => void looker.run()}>
          {looked.restBytes ? t("No matches since {time}. Search {size} of older logs", values) : t("No matches since {time}. Search older logs", values)}
        </Button>
      );
    }
  }
}

function Found({ lines, results }: { lines: readonly LogRecord[]; results: Results }): JSX.Element {
  const show = () => go(reaching(results.search, lines[0]!.time, Date.now()));
  return (
    <>
      <p class="found">
        <b>{t("Found {time}", { time: dayAndMinute(lines.at(-1)!.time) })}</b> <Button onClick={show}>{t("Extend the time range")}</Button>
      </p>
      <ol>{lines.map((line) => <Match key={line} {...line} />)}</ol>
    </>
  );
}

function Match({ time, line }: LogRecord): JSX.Element {
  const marks = useMarks(line);
  const from = (marks[1] ?? 0) > lineChars ? cut(line, Math.max(0, marks[0]! - leadChars)) : 0;
  return (
    <li>
      <time>{dateAndTime(time)}</time> {from > 0 && "…"}
      <LineText text={line} from={from} to={cut(line, Math.min(line.length, from + lineChars))} ranges={marks} />
      {from + lineChars < line.length && "…"}
    </li>
  );
}

// Formats a time in a form such as "yesterday 14:38".
function dayAndMinute(ms: number): string {
  const { date, time: exact } = localTime(ms);
  const time = exact.slice(0, 5);
  const daysAgo = (Date.parse(localTime(Date.now()).date) - Date.parse(date)) / 86_400_000;
  return daysAgo === 0 ? t("today {time}", { time }) : daysAgo === 1 ? t("yesterday {time}", { time }) : `${date} ${time}`;
}

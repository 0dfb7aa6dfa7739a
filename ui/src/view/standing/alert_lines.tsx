// Charts an alert's line count over time against its threshold, and lists the lines that made the alert fire.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { text } from "../../node/json.ts";
import type { LogRecord } from "../../node/record.ts";
import { said } from "../../node/said.ts";
import type { DocumentVersion, Fired } from "../../node/standing.ts";
import { moment } from "../../search/clock.ts";
import { questionOf } from "../../search/question.ts";
import type { Search } from "../../search/search.ts";
import { alertParams, causingLines, countedLines, inRange } from "../../standing/link.ts";
import { ruleOf } from "../../standing/rule.ts";
import { useJudged, useLatestLines } from "../../state/loaded_panels.ts";
import { go } from "../../state/page.ts";
import { closePanel } from "../../state/navigation.ts";
import { LineText } from "../../text/line_view.tsx";
import { withoutCr } from "../../text/visible.ts";
import { andMore, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Chart } from "./chart.tsx";
import { howItIs } from "./firing.tsx";
import { useSilence } from "./silence.ts";

const linesMost = 20;
const lineChars = 240;
const valuesMost = 8;
const windowsShown = 12;

interface LinesProps {
  all: readonly Fired[]; // The rule's unresolved alerts.
  seen: DocumentVersion;
  value: string; // The field value to show. Its alert may have been resolved.
  choose: (value: string) => void;
}

export function AlertLines({ all, seen: { name, document }, value, choose }: LinesProps): JSX.Element {
  const fired = all.find((f) => f.by === value);
  const rule = ruleOf(document);
  const field = text(document, "by");
  const search = countedLines(document, value);
  const since = fired?.since;
  const silence = useSilence(document, value, fired?.state === "firing" ? fired : undefined);
  const shown = useMemo(() => {
    const now = Date.now();
    const start = Math.min(now, since ?? now);
    // A function's windows do not overlap in the chart, so one of them has to be the window that started the alert.
    const to = rule.calc ? start + Math.floor((now - start) / rule.overMs) * rule.overMs : now;
    return { from: start - windowsShown * rule.overMs, to };
  }, [since, rule.overMs, rule.calc]);
  const { judged, refusal } = useJudged(questionOf(search), rule, fired || value ? "" : field, shown);
  // The bar of a function's window starts where the window ends, because that is when its result can start an alert.
  const shift = judged && rule.calc && fired ? judged.width - 1 : 0;
  return (
    <>
      {all.length > (fired ? 1 : 0) && <Values all={all} chosen={fired} choose={choose} />}
      {value && !fired && <p><LineText text={t("The alert for {value} is not firing.", { value })} /></p>}
      {silence && <p>{silence}</p>}
      {refusal && <p class="error">{said(refusal)}</p>}
      {judged && <Chart judged={{ ...judged, from: judged.from + shift }} rule={rule} since={fired?.state === "firing" ? fired.since : Infinity} />}
      {fired && (
        <LatestLines search={{ ...inRange(causingLines(document, value), fired.since - rule.overMs), alert: alertParams({ name, value, since }) }} />
      )}
    </>
  );
}

interface ValuesProps {
  all: readonly Fired[];
  chosen?: Fired;
  choose: (by: string) => void;
}

function Values({ all, chosen, choose }: ValuesProps): JSX.Element {
  const [most, setMost] = useState(valuesMost);
  return (
    <ul class="values">
      {all.slice(0, most).map((f) => (
        <li key={f.by}>
          <Button aria-pressed={f === chosen} onClick={() => choose(f.by)}>
            <span class="value" title={f.by}>
              <LineText text={f.by} />
            </span>
            <small>{howItIs(f)}</small>
          </Button>
        </li>
      ))}
      {all.length > most && (
        <li>
          <Button onClick={() => setMost(all.length)}>{andMore(all.length - most)}</Button>
        </li>
      )}
    </ul>
  );
}

// Shows the latest lines with the newest last, and a button that searches for all of them.
function LatestLines({ search }: { search: Search }): JSX.Element {
  return (
    <>
      <LineList lines={useLatestLines(search, linesMost) ?? []} />
      <p>
        <Button onClick={() => showSearch(search)}>{t("Show these lines in a search")}</Button>
      </p>
    </>
  );
}

export function LineList({ lines }: { lines: readonly LogRecord[] }): JSX.Element {
  return (
    <ol class="lines-of">
      {lines.map((l) => (
        <li key={l.ulid}>
          <time>{moment(l.time)}</time> <LineText text={withoutCr(l.line)} to={Math.min(l.line.length, lineChars)} />
        </li>
      ))}
    </ol>
  );
}

export function showSearch(search: Search): void {
  closePanel();
  go(search);
}

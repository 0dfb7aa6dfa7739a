// Charts an alert's line count over time against its threshold, and lists the lines that made the alert fire.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { text } from "../../node/json.ts";
import { said } from "../../node/said.ts";
import type { Fired } from "../../node/standing.ts";
import { moment } from "../../search/clock.ts";
import { fieldIs, where } from "../../search/condition.ts";
import { questionOf, searchOf } from "../../search/question.ts";
import type { Search } from "../../search/search.ts";
import { ruleOf } from "../../standing/rule.ts";
import { useJudged, useLatestLines } from "../../state/loaded_panels.ts";
import { go } from "../../state/page.ts";
import { closePanel } from "../../state/panel.ts";
import { LineText } from "../../text/line_view.tsx";
import { withoutCr } from "../../text/visible.ts";
import { andMore, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Chart } from "./chart.tsx";
import { howItIs } from "./firing.tsx";

const linesMost = 20;
const lineChars = 240;
const valuesMost = 8;
const windowsShown = 12;

interface LinesProps {
  all: readonly Fired[]; // The rule's unresolved alerts.
  document: Readonly<Record<string, unknown>>;
  by?: string; // The field value to show initially.
}

export function AlertLines({ all, document, by }: LinesProps): JSX.Element {
  const [value, choose] = useState(by);
  const fired = all.find((f) => f.by === value) ?? all[0];
  const rule = ruleOf(document);
  const field = text(document, "by");
  const search = ofValue(searchOf(text(document, "question")), field, fired?.by ?? "");
  const since = fired?.since;
  const shown = useMemo(() => {
    const now = Date.now();
    const start = Math.min(now, since ?? now);
    // A function's windows do not overlap in the chart, so one of them has to be the window that started the alert.
    const to = rule.calc ? start + Math.floor((now - start) / rule.overMs) * rule.overMs : now;
    return { from: start - windowsShown * rule.overMs, to };
  }, [since, rule.overMs, rule.calc]);
  const { judged, refusal } = useJudged(questionOf(search), rule, fired ? "" : field, shown);
  // The bar of a function's window starts where the window ends, because that is when its result can start an alert.
  const shift = judged && rule.calc && fired ? judged.width - 1 : 0;
  return (
    <>
      {all.length > 1 && <Values all={all} chosen={fired} choose={choose} />}
      {refusal && <p class="error">{said(refusal)}</p>}
      {judged && <Chart judged={{ ...judged, from: judged.from + shift }} rule={rule} since={fired?.state === "firing" ? fired.since : Infinity} />}
      {fired && <LatestLines key={fired.by} search={search} from={fired.since - rule.overMs} />}
    </>
  );
}

// Narrows the search to one alert's lines. If the rule groups by several fields, the value is a CSV row in which an
// empty cell means that the field is missing.
function ofValue(s: Search, by: string, value: string): Search {
  if (!by || !value) return s;
  const fields = by.split(",");
  const cells = [...`${value},`.matchAll(/(?:"((?:[^"]|"")*)"|([^,]*)),/g)].map(([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? (plain || undefined));
  const values = fields.length > 1 ? cells : [value];
  const conditions = fields.flatMap((name, i) => (values[i] === undefined ? where(`!"${name.trim()}"`) : fieldIs(name.trim(), values[i]) ?? []));
  return { ...s, conditions: [...s.conditions, ...conditions] };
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

// Shows the latest lines since `from` (in ms) with the newest last, and a button that searches for all of them.
function LatestLines({ search, from }: { search: Search; from: number }): JSX.Element | null {
  const begin = new Date(from).toISOString();
  const lines = useLatestLines(search, begin, linesMost);
  const show = () => {
    closePanel();
    go({ ...search, window: "absolute", from: begin, to: "" });
  };
  return (
    <>
      <ol class="lines-of">
        {lines.map((l) => (
          <li key={l.ulid}>
            <time>{moment(l.time)}</time> <LineText text={withoutCr(l.line)} to={Math.min(l.line.length, lineChars)} />
          </li>
        ))}
      </ol>
      <p>
        <Button onClick={show}>{t("Show these lines in a search")}</Button>
      </p>
    </>
  );
}

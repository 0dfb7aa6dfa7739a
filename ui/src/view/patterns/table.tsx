// Patterns as rows: how many lines, when, how severe, and their shape.

import type { ComponentChildren, JSX } from "preact";
import type { Pattern } from "../../node/patterns.ts";
import { localTime, moment } from "../../search/clock.ts";
import { LineText } from "../../text/line_view.tsx";
import { growth } from "../../words/quantities.ts";
import { number, t } from "../../words/words.ts";
import { levelColour, levels } from "../bars/levels.ts";
import { useButtonGrid } from "../tabs/button_grid.tsx";
import "./patterns.css";

const variable = "<*>";
const sparkHeight = 16;

interface PatternTableProps {
  patterns: readonly Pattern[];
  showsGrowth: boolean;
  buttons?: (of: Pattern) => ComponentChildren;
}

// Rows have no keys: when a pattern is left out, the focus stays in its place, on the next one.
export function PatternTable({ patterns, showsGrowth, buttons }: PatternTableProps): JSX.Element {
  return (
    <table class="patterns" role="table" aria-label={t("Patterns")} {...useButtonGrid()}>
      <thead>
        <tr role="row">
          <th role="columnheader" class="amount">{t("Lines")}</th>
          <th role="columnheader" class="trend">{t("Over time")}</th>
          <th role="columnheader" class="severity">{t("Level")}</th>
          <th role="columnheader" class="shape">{t("Pattern")}</th>
          <th role="columnheader" class="seen">{t("First")}</th>
          <th role="columnheader" class="seen">{t("Last")}</th>
          {buttons && <td role="cell" />}
        </tr>
      </thead>
      <tbody>
        {patterns.map((p) => (
          <tr role="row" style={{ "--level": levelColour(levels.find((l) => l === p.level) ?? "") }}>
            <td role="cell" class="amount">{number(p.lines)}</td>
            <td role="cell" class="trend"><Spark counts={p.counts} />{showsGrowth && <span>{growth(1, p.growth)}</span>}</td>
            <td role="cell" class="severity">{p.level}</td>
            <td role="cell" class="shape" title={p.example}><Shape of={p} /></td>
            <td role="cell" class="seen from">{briefly(p.first)}</td>
            <td role="cell" class="seen to">{briefly(p.last)}</td>
            {buttons && <td role="cell" class="narrowing">{buttons(p)}</td>}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

// "09:30:05" today, "12-21 09:30" on other days of this year.
function briefly(ms: number): string {
  const year = localTime(Date.now()).date.slice(0, 5);
  const full = moment(ms);
  return full.startsWith(year) ? full.slice(year.length, -3) : full;
}

function Shape({ of: { text, isNew } }: { of: Pattern }): JSX.Element {
  return (
    <div>
      {isNew && <b class={`badge ${isNew}`}>{isNew === "certain" ? t("new") : t("probably new")}</b>}
      {text === "" && <i>{t("empty")}</i>}
      {text.split(variable).map((part, i) => <>{i > 0 && <var>*</var>}<LineText text={part} /></>)}
    </div>
  );
}

// A span that has lines is always visible.
function Spark({ counts }: { counts: readonly number[] }): JSX.Element {
  const most = Math.max(1, ...counts);
  const bars = counts.map((n, i) => (n > 0 ? `M${i} ${sparkHeight}h.8v${-Math.max(2, (sparkHeight * n) / most)}h-.8z` : ""));
  return (
    <svg viewBox={`0 0 ${Math.max(1, counts.length)} ${sparkHeight}`} preserveAspectRatio="none" aria-hidden="true">
      <path d={bars.join("")} />
    </svg>
  );
}

// Shows one row per pattern with its line count, times, level and text.

import { signal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Pattern } from "../../node/patterns.ts";
import { localTime, moment } from "../../search/clock.ts";
import { isDebug, isError } from "../../state/patterns.ts";
import { patternHeadingEnd } from "../../text/pattern_heading.ts";
import { LineText } from "../../text/line_view.tsx";
import { growth } from "../../words/quantities.ts";
import { number, t } from "../../words/words.ts";
import { levelColour, levels } from "../bars/levels.ts";
import { Button } from "../controls.tsx";
import { Spark } from "../spark.tsx";
import { useButtonGrid } from "../tabs/button_grid.tsx";
import "./patterns.css";

const variable = "<*>";
const columns = 7;
const perService = 3;

const opened = signal(""); // The ID of the expanded pattern.

interface PatternTableProps {
  patterns: readonly Pattern[];
  showsGrowth: boolean;
  byService?: boolean; // If true, patterns are grouped by service, in order of each service's first pattern.
  inside?: (of: Pattern) => ComponentChildren; // Renders the details of the expanded row.
  buttons?: (of: Pattern) => ComponentChildren;
  link?: (pattern: Pattern, content: ComponentChildren) => ComponentChildren; // Wraps the pattern's text in a link.
}

// Rows have no Preact keys, so that when a pattern is excluded, the focus stays in place and lands on the next one.
export function PatternTable(props: PatternTableProps): JSX.Element {
  const { patterns, byService, buttons } = props;
  const services = byService ? [...new Set(patterns.map(serviceOf))] : [];
  return (
    <table class="patterns" role="table" aria-label={t("Patterns")} {...useButtonGrid()}>
      <thead>
        <tr role="row">
          <th role="columnheader" class="amount">{t("Lines")}</th>
          <th role="columnheader" class="trend">{t("Over time")}</th>
          <th role="columnheader" class="severity">{t("Level")}</th>
          <th role="columnheader" class="shape">{t("Pattern")}</th>
          <th role="columnheader" class="seen">{t("First seen")}</th>
          <th role="columnheader" class="seen">{t("Last seen")}</th>
          {buttons && <td role="cell" />}
        </tr>
      </thead>
      {services.length > 1 ? (
        services.map((name) => <Service key={name} {...props} name={name} hidesDebug={patterns.some(isError)} patterns={patterns.filter((p) => serviceOf(p) === name)} />)
      ) : (
        <tbody>{patterns.map((p) => <PatternRow {...props} of={p} services={p.services} />)}</tbody>
      )}
    </table>
  );
}

const serviceOf = (p: Pattern) => p.services[0] ?? "";

// Shows only a service's first few patterns by default, so that one noisy service does not hide the others.
// With `hidesDebug`, these exclude debug patterns, which would otherwise appear above the next service's errors.
function Service({ name, hidesDebug, ...props }: PatternTableProps & { name: string; hidesDebug: boolean }): JSX.Element {
  const [all, setAll] = useState(false);
  const first = props.patterns.filter((p) => !hidesDebug || !isDebug(p) || props.patterns.every(isDebug)).slice(0, perService);
  const more = props.patterns.length - first.length;
  return (
    <tbody>
      <tr role="row" class="service-name">
        <th role="rowheader" colSpan={columns}>
          <LineText text={name || t("No service")} />
          {more > 0 && <Button aria-expanded={all} onClick={() => setAll(!all)}>{all ? t("Show fewer") : t("Show all {n}", { n: props.patterns.length })}</Button>}
        </th>
      </tr>
      {(all ? props.patterns : first).map((p) => <PatternRow {...props} of={p} services={p.services.length > 1 ? p.services : []} />)}
    </tbody>
  );
}

// `services` lists the service names to show in the row.
function PatternRow({ of: p, services, showsGrowth, buttons, inside, link = (_, content) => content }: PatternTableProps & { of: Pattern; services: readonly string[] }): JSX.Element {
  const isOpen = opened.value === p.id;
  const toggle = () => (opened.value = isOpen ? "" : p.id);
  const clicked = (e: MouseEvent) => !(e.target as Element).closest("button") && getSelection()!.isCollapsed && toggle();
  return (
    <>
      <tr role="row" style={{ "--level": levelColour(levels.find((l) => l === p.level) ?? "") }} onClick={inside && clicked}>
        <td role="cell" class="amount">{number(p.lines)}</td>
        <td role="cell" class="trend"><Spark counts={p.counts} />{showsGrowth && <span>{growth(1, p.growth)}</span>}</td>
        <td role="cell" class="severity">{p.level}</td>
        <td role="cell" class="shape" title={p.example}>{link(p, <Shape of={p} services={services} />)}</td>
        <td role="cell" class="seen from">{briefly(p.first)}</td>
        <td role="cell" class="seen to">{briefly(p.last)}</td>
        {buttons && (
          <td role="cell" class="narrowing">
            {buttons(p)}
            <Button aria-label={t("Open {what}", { what: p.text })} aria-expanded={isOpen} onClick={toggle}>{isOpen ? "▴" : "▾"}</Button>
          </td>
        )}
      </tr>
      {isOpen && inside && <tr role="row"><td role="cell" colSpan={columns}>{inside(p)}</td></tr>}
    </>
  );
}

// Formats a time as "09:30:05" for today, or as "12-21 09:30" for other days of this year.
function briefly(ms: number): string {
  const year = localTime(Date.now()).date.slice(0, 5);
  const full = moment(ms);
  return full.startsWith(year) ? full.slice(year.length, -3) : full;
}

const withVariables = (text: string) => text.split(variable).map((part, i) => <>{i > 0 && <var>*</var>}<LineText text={part} /></>);

// As in a row of the list, the heading follows the message.
function Shape({ of: { text, example, isNew }, services }: { of: Pattern; services: readonly string[] }): JSX.Element {
  const start = patternHeadingEnd(text, example);
  return (
    <div>
      {isNew && <b class={`badge ${isNew}`}>{isNew === "certain" ? t("new") : t("probably new")}</b>}
      {services.length > 0 && <small><LineText text={services.join(", ")} /> </small>}
      {text === "" && <i>{t("empty")}</i>}
      {withVariables(text.slice(start))}
      {start > 0 && <span class="heading"> · {withVariables(text.slice(0, start).trimEnd())}</span>}
    </div>
  );
}

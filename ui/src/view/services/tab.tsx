// The Services tab has a row for each service, with its volume over time, its errors and the findings about it.

import type { JSX } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { sum, type Levels } from "../../node/histogram.ts";
import { serviceField } from "../../node/record.ts";
import { withoutChoice } from "../../search/chosen.ts";
import { fieldIs, where } from "../../search/condition.ts";
import { questionOf } from "../../search/question.ts";
import { useCounted } from "../../state/counted.ts";
import { examined, showChanges, shownReport } from "../../state/examined.ts";
import { latestReport, openLines } from "../../state/findings.ts";
import { draft, editDraft, results, revise } from "../../state/page.ts";
import { buckets, countServices, rankServices, type Service } from "../../state/services.ts";
import { LineText } from "../../text/line_view.tsx";
import { Name, useShortener } from "../../text/name.tsx";
import type { Shortener } from "../../text/short_names.ts";
import { andMore, counted, joined, lineCount, number, t } from "../../words/words.ts";
import { levelColour, levelName, levels } from "../bars/levels.ts";
import { stacked } from "../bars/stack.ts";
import { figuresOf, headlineOf, severityOf, timeOf } from "../changes/texts.ts";
import { Button } from "../controls.tsx";
import { Spark } from "../spark.tsx";
import { adoptStyles } from "../styles.ts";
import { useButtonGrid } from "../tabs/button_grid.tsx";
import { Failure } from "../tabs/shortcoming.tsx";
import styles from "./services.css?inline";

adoptStyles(styles);

const findingsMax = 2; // A row shows more findings only on request, so that it does not displace other services.
const chartPx = 24;
const leastPx = 2; // The minimum height for a level that has any lines.

export function ServicesTab(): JSX.Element {
  const of = results.value;
  const volumes = useCounted(of, countServices);
  const { state, value } = volumes;
  const report = shownReport.value && latestReport.value;
  const isExamined = examined.value !== undefined && questionOf(examined.value.search) === questionOf(of.search);
  const services = useMemo(() => (value ? rankServices(value, report, isExamined) : []), [value, report, isExamined]);
  const summary = value && joined(
    services.length > 0 ? counted(services.length, "1 service", "{n} services") : t("No lines match in this time range."),
    value.omitted > 0 && t("There are too many services, so {lines} could not be shown. Narrow the search.", { lines: lineCount(value.omitted) }),
  );
  return (
    <>
      <Failure of={of} counted={volumes} />
      <p class="summary of-services" role="status">
        {state === "counting" ? t("counting …") : summary}
        {!shownReport.value && services.length > 0 && <Button onClick={() => showChanges(true)}>{t("Look for changes")}</Button>}
      </p>
      {services.length > 0 && <ServiceTable services={services} />}
    </>
  );
}

function ServiceTable({ services }: { services: readonly Service[] }): JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const shorten = useShortener(body, "th button", services.map((s) => s.name), true);
  return (
    <table id="services" aria-label={t("Services")} {...useButtonGrid()}>
      <thead>
        <tr>
          <th>{t("Service")}</th>
          <th class="volume">{t("Lines over time")}</th>
          <th class="amount">{t("Lines")}</th>
          <th class="error-trend">{t("Errors over time")}</th>
          <th class="amount">{t("Errors")}</th>
          <th class="found">{t("What changed?")}</th>
        </tr>
      </thead>
      <tbody ref={body}>{services.map((s) => <ServiceRow key={s.name} {...s} shorten={shorten} />)}</tbody>
    </table>
  );
}

function showLines(service: string): void {
  editDraft({ view: { ...draft.value.view, tab: "lines" } });
  revise((chips) => [withoutChoice(chips, serviceField), service ? fieldIs(serviceField, service) : where(`!${serviceField}`)]);
}

function ServiceRow({ name, levels: of, lines, errors, findings, shorten }: Service & { shorten: Shortener }): JSX.Element {
  const [most, setMost] = useState(findingsMax);
  const byLevel = joined(...levels.map((level) => of[level] && `${levelName(level)} ${number(sum(of[level]))}`));
  // The errors get a scale of their own, because they are too few to show a trend beside a busy service's other lines.
  const errorCounts = (of.error ?? of.fatal ?? []).map((_, i) => (of.error?.[i] ?? 0) + (of.fatal?.[i] ?? 0));
  // A finding can be about a service that has no lines of its own, such as a unit whose crash systemd logged.
  const open = () => (lines === 0 && findings[0] ? openLines(findings[0], shownReport.value!) : showLines(name));
  return (
    <tr onClick={(e) => (e.target as Element).closest("button:not(th *)") ?? open()}>
      <th scope="row"><Button title={name}>{name ? <Name text={name} shorten={shorten} /> : <i>{t("no service")}</i>}</Button></th>
      <td class="volume" title={byLevel}><Volume of={of} /></td>
      <td class="amount">{number(lines)}</td>
      <td class="error-trend">{errors > 0 && <Spark counts={errorCounts} />}</td>
      <td class={errors > 0 ? "amount failing" : "amount"}>{number(errors)}</td>
      <td class="found">
        {findings.slice(0, most).map((f) => (
          <Button style={{ "--level": levelColour(severityOf(f)) }} title={joined(figuresOf(f), f.summary)} onClick={() => openLines(f, shownReport.value!)}>
            <LineText text={headlineOf(f)} /> <i><LineText text={joined(timeOf(f), f.summary)} /></i>
          </Button>
        ))}
        {findings.length > most && <Button onClick={() => setMost(Infinity)}><i>{andMore(findings.length - most)}</i></Button>}
      </td>
    </tr>
  );
}

// Each service has its own scale. The tallest series is drawn first, and the more severe levels cover its lower part.
function Volume({ of }: { of: Levels }): JSX.Element {
  const present = levels.filter((level) => of[level]);
  const tops = present.length > 0 ? stacked(present.map((level) => of[level]!), leastPx / chartPx) : [];
  const most = Math.max(...tops.flat());
  const bar = (n: number, i: number) => (n > 0 ? `M${i} ${chartPx}h.85v-${((chartPx * n) / most).toFixed(1)}h-.85z` : "");
  return (
    <svg viewBox={`0 0 ${buckets} ${chartPx}`} preserveAspectRatio="none" aria-hidden="true">
      {present.map((level, i) => <path fill={levelColour(level)} d={tops[i]!.map(bar).join("")} />).reverse()}
    </svg>
  );
}

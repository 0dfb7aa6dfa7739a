// Shows the "What changed?" report, with a card for each of the most important findings and full details on request.

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Fact, Finding, Report } from "../../node/findings.ts";
import { folded, sameLines, shownReport } from "../../state/examined.ts";
import { findChanges, linesOf, openLines } from "../../state/findings.ts";
import { useLoaded } from "../../state/loaded.ts";
import { results } from "../../state/page.ts";
import type { Results } from "../../state/results.ts";
import { medium, narrow } from "../../state/settings.ts";
import { LineText } from "../../text/line_view.tsx";
import { andMore, joined, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Spark } from "../spark.tsx";
import { adoptStyles } from "../styles.ts";
import { shortcoming } from "../tabs/shortcoming.tsx";
import { fold, useFolding, useReleasedSpace } from "./fold.ts";
import { causeOf, comparisonOf, eventText, figuresOf, partsOf, severityOf, slowElsewhere, timeOf, titleOf, verdictOf } from "./texts.ts";
import styles from "./cards.css?inline";

adoptStyles(styles);

const cardsMax = 3;
const causeChars = { most: 130, least: 20, step: 5 };

// The previous report is dimmed and stays visible until the next one arrives.
export function Cards(): JSX.Element {
  const of = shownReport.value!;
  const [wantsDetails, showDetails] = useState(false);
  const answer = useLoaded(async (stale) => ({ of, ...(await findChanges(of, stale)) }), [of]);
  useFolding();
  const isBusy = answer?.of !== of;
  const isFolded = folded.value;
  const inFull = wantsDetails && !isFolded;
  const { findings = [], newErrors = [] } = answer?.value ?? {};
  const cards = findings.slice(0, inFull ? undefined : cardsMax);
  // The other new errors are listed in the space that the cards leave free.
  const free = cardsMax - cards.length;
  const errorsMax = isFolded ? 1 : medium.value ? free : 3;
  const errors = newErrors.slice(0, inFull ? undefined : free && errorsMax);
  const all = findings.length + newErrors.length;
  const isCalm = useReleasedSpace(answer !== undefined && all === 0);
  const more = all - cards.length - errors.length;
  const verdict = isBusy ? t("counting …") : verdictOf(answer, narrow.value && !inFull && all > 0);
  const show = (details: boolean, asRow: boolean) => {
    showDetails(details);
    fold(asRow);
  };
  return (
    <div class={inFull ? "in-full" : isCalm ? "calm" : ""} aria-busy={isBusy}>
      <div class="verdict">
        <h2>{t("What changed?")}</h2>
        {/* A collapsed row has no space for the baseline, but it always shows that a result is partial. */}
        <span role="status" title={verdict}>{isFolded && all > 0 ? shortcoming(answer!) : verdict}</span>
        {(isFolded ? more > 0 : all > 0 || inFull) && (
          <Button class="details" aria-expanded={inFull} onClick={() => (isFolded ? show(true, false) : showDetails(!inFull))}>
            {more > 0 ? andMore(more) : t("Details")} {!isFolded && (inFull ? "▴" : "▾")}
          </Button>
        )}
        {isFolded !== undefined && all > 0 && (
          <Button class="fold" aria-expanded={!isFolded} onClick={() => show(false, !isFolded)}>
            <i>{isFolded ? t("Expand") : t("Collapse")}</i> {isFolded ? "▾" : "▴"}
          </Button>
        )}
      </div>
      <ol onClick={(e) => (e.target as Element).closest("button") && (folded.value = true)}>
        {cards.map((f) => <Card f={f} report={answer!.value!} of={answer!.of} inFull={inFull} />)}
        {errors.length > 0 && (
          <li class="errors" style={{ "--span": free > 0 ? free : cardsMax }}>
            <i>{cards.length > 0 ? t("Other new errors") : t("New errors")}</i>
            {errors.map((f) => (
              <Lead to={f} of={answer!.of} title={joined(titleOf(f), comparisonOf(f, answer!.value!), timeOf(f))}>
                <LineText text={`${f.service}: ${inFull ? f.summary : causeOf(f, narrow.value ? 45 : medium.value ? 60 : 55 * free)}`} />
                {inFull && <i> · {joined(comparisonOf(f, answer!.value!), timeOf(f))}</i>}
              </Lead>
            ))}
          </li>
        )}
      </ol>
    </div>
  );
}

interface LeadProps {
  to: Fact;
  of: Results;
  title: string;
  class?: string;
  children: ComponentChildren;
}

// A button that shows the lines of a finding or an event.
function Lead({ to, of, title, ...props }: LeadProps): JSX.Element {
  const isCurrent = sameLines(linesOf(to, of), results.value.search);
  return <Button title={`${title}\n${to.summary}`.trim()} aria-current={isCurrent} onClick={() => openLines(to, of)} {...props} />;
}

const exampleRows = (parts: string[]) => parts.map((part) => <div><LineText text={part} /></div>);

// Shortens the cause until it fits. Its length cannot be computed, because it depends on where the lines wrap.
function FittedExample({ fact }: { fact: Fact }): JSX.Element {
  const box = useRef<HTMLElement>(null);
  const [{ chars }, setFit] = useState({ chars: causeChars.most });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setFit({ chars: causeChars.most }));
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, [fact]);
  useLayoutEffect(() => {
    const { clientHeight, lastElementChild } = box.current!;
    if (clientHeight > 0 && lastElementChild!.clientHeight > clientHeight && chars > causeChars.least) setFit({ chars: chars - causeChars.step });
  });
  return <code ref={box}>{exampleRows([...partsOf(fact).slice(-3, -1), causeOf(fact, chars)])}</code>;
}

function Card({ f, report, of, inFull }: { f: Finding; report: Report; of: Results; inFull: boolean }): JSX.Element {
  const row = (label: string, text: string) => <><i>{label}</i> <span><LineText text={text} /></span></>;
  const events = f.justBefore.map((e) => <Lead to={e} of={of} title={eventText(e)}>{row(t("Preceded by:"), eventText(e))}</Lead>);
  const shared = f.shared.length > 0 && <p>{row(t("In common:"), joined(...f.shared))}</p>;
  const slow = slowElsewhere(f, report.findings);
  // If the slowdown belongs to another finding, only that finding shows its example.
  const symptoms = new Set(slow ? [slow, ...f.symptoms] : f.symptoms);
  const details = () => [events, shared, [...symptoms].map((s) => (
    <Lead to={s} of={of} title={titleOf(s)}>
      <i>{t("Meanwhile:")}</i> <span><b><LineText text={titleOf(s)} /></b> {figuresOf(s)} {f.symptoms.includes(s) && <code>{exampleRows(partsOf(s))}</code>}</span>
    </Lead>
  ))];
  return (
    <li class={f.slower || f.kind === "silent" ? "measured" : ""} style={{ "--level": `var(--level-${severityOf(f)})` }}>
      <Lead class="gist" to={f} of={of} title={joined(titleOf(f), comparisonOf(f, report))}>
        <b><LineText text={titleOf(f)} /></b>
        <Spark counts={f.counts} />
        {inFull ? <code>{exampleRows(partsOf(f))}</code> : <FittedExample fact={f} />}
        <span>{comparisonOf(f, report)}</span>
        <time>{timeOf(f)}</time>
      </Lead>
      {inFull ? details() : slow ? <Lead to={slow} of={of} title={titleOf(slow)}>{row(t("Meanwhile:"), titleOf(slow))}</Lead> : (events[0] ?? shared)}
    </li>
  );
}

// Lists all alerts, with firing alerts first, and all managed outputs.

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { said } from "../../node/said.ts";
import { unresolved, type AllStanding, type Fired, type Standing } from "../../node/standing.ts";
import { nodeName } from "../../node/names.ts";
import { moment } from "../../search/clock.ts";
import { place } from "../../state/place.ts";
import { firing } from "../../state/standing.ts";
import { LineText } from "../../text/line_view.tsx";
import { lasting, rounded, roundedLines } from "../../words/quantities.ts";
import { andMore, joined, t } from "../../words/words.ts";
import { Button, Cell, Table, withCode } from "../controls.tsx";
import { newPatterns } from "./firing.tsx";
import { knownLagS, levelOf, levelOfFired, stateText } from "./state.ts";

const shownMax = 50;

export function StandingList({ of }: { of: AllStanding }): JSX.Element {
  const quiet = of.all.filter((s) => s.kind === "alert" && unresolved(s).length === 0);
  const transfers = of.all.filter((s) => s.kind === "transfer");
  return (
    <>
      {of.missing.map((sentence) => <p class="quiet">{withCode(said(sentence))}</p>)}
      {of.all.length === 0 && (
        <p>{t("There are no alerts yet. To create one, run a search and click “Alert me”.")}</p>
      )}
      <Section title={t("Alerts")} columns={[t("Name"), t("State"), t("Lines")]}>
        {[
          ...firing.value.map((f) => <AlertRow key={`${f.rule.name} ${f.fired.by}`} {...f} />),
          ...quiet.map((rule) => <AlertRow key={rule.name} rule={rule} />),
        ]}
      </Section>
      <Section title={t("Managed outputs")} columns={[t("Name"), t("Lag"), t("Sent"), t("Rejected"), t("Node")]}>
        {transfers.map((s) => <TransferRow key={s.name} {...s} />)}
      </Section>
    </>
  );
}

interface SectionProps {
  title: string;
  columns: string[];
  children: JSX.Element[];
}

function Section({ title, columns, children }: SectionProps): JSX.Element | null {
  const [all, showAll] = useState(false);
  if (children.length === 0) return null;
  const more = all ? 0 : children.length - shownMax;
  return (
    <>
      <h3>{title}</h3>
      <Table name={title} columns={columns}>{more > 0 ? children.slice(0, shownMax) : children}</Table>
      {more > 0 && <Button onClick={() => showAll(true)}>{andMore(more)}</Button>}
    </>
  );
}

interface NameCellProps {
  of: Standing;
  level: string;
  by?: string;
  children?: ComponentChildren;
}

function NameCell({ of, level, by = "", children }: NameCellProps): JSX.Element {
  const open = () => (place.value = { at: "one", kind: of.kind, name: of.name, by });
  return (
    <Cell name={t("Name")}>
      <Button class={`name ${level}`} onClick={open}>
        <span class="dot" />
        <LineText text={by ? `${of.name} · ${by}` : of.name} />
      </Button>
      {children}
    </Cell>
  );
}

// A mute names a value alone or as FIELD=VALUE, and the value of an alert may consist of two parts.
function namesValue(only: string, value: string): boolean {
  return [only, only.replace(/^[^=]*=/, "")].some((name) => `, ${value}, `.includes(`, ${name}, `));
}

function AlertRow({ rule, fired }: { rule: Standing; fired?: Fired }): JSX.Element {
  const error = fired?.error || rule.error;
  return (
    <tr role="row">
      <NameCell of={rule} level={fired ? levelOfFired(fired) : levelOf(rule)} by={fired?.by}>
        {error && <small class="error">{withCode(said(error))}</small>}
      </NameCell>
      <Cell name={t("State")}>
        {fired || rule.state !== "running" ? t(stateText(fired ?? rule)) : t("not firing")}
        {fired && <small>{t("since {time}", { time: moment(fired.since) })}</small>}
        <Holds of={{ ...rule, holds: rule.holds.filter(({ only }) => !fired || !only || namesValue(only, fired.by)) }} fired={fired} />
      </Cell>
      <Cell name={t("Lines")}>
        {!fired ? "–" : fired.shapes.length > 0 ? newPatterns(fired) : rounded(fired.lines)}
        {fired?.amount && <small>{said(fired.amount)}</small>}
      </Cell>
    </tr>
  );
}

function TransferRow(s: Standing): JSX.Element {
  const lagS = knownLagS(s);
  return (
    <tr role="row">
      <NameCell of={s} level={levelOf(s)}>
        <small>
          <LineText text={s.to} />
        </small>
        {s.error && <LastError {...s} />}
      </NameCell>
      <Cell name={t("Lag")}>
        {lagS === undefined ? "–" : lasting(lagS)}
        {s.state !== "running" && <small>{t(stateText(s))}</small>}
      </Cell>
      <Cell name={t("Sent")}>
        {t("{n} lines/s", { n: rounded(s.rate) })}
        <small>{roundedLines(s.given)}</small>
      </Cell>
      <Cell name={t("Rejected")}>
        {s.refused === 0 ? "–" : <b class="warning">{rounded(s.refused)}</b>}
      </Cell>
      <Cell name={t("Node")}>{nodeName(s.node) || "–"}</Cell>
    </tr>
  );
}

export function Holds({ of, fired }: { of: Standing; fired?: Fired }): JSX.Element {
  return (
    <>
      {(fired ?? of).tooFewLines && <small>{t("too few lines to evaluate")}</small>}
      {of.hoursBegin && <small>{t("working hours begin at {time}", { time: moment(of.hoursBegin) })}</small>}
      {of.holds.map(({ paused, only, who, until }) => (
        <small>
          <LineText
            text={joined(
              only,
              paused ? t("paused by {who}", { who }) : t("muted by {who}", { who }),
              until > 0 && t("until {time}", { time: moment(until) }),
            )}
          />
        </small>
      ))}
    </>
  );
}

export function LastError({ error, errorS }: Pick<Standing, "error" | "errorS">): JSX.Element {
  const ago = errorS !== undefined && t("{time} ago", { time: lasting(errorS) });
  return <small class="error">{withCode([ago, said(error)].filter(Boolean).join(": "))}</small>;
}

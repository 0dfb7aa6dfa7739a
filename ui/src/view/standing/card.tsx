// Shows the alert that a notification's link leads to, in a card above its lines.

import type { ComponentChildren, JSX } from "preact";
import { useEffect } from "preact/hooks";
import { missingAccess } from "../../node/ask.ts";
import { text } from "../../node/json.ts";
import { said } from "../../node/said.ts";
import type { AllStanding, DocumentVersion, Fired, Standing } from "../../node/standing.ts";
import { moment } from "../../search/clock.ts";
import type { Search } from "../../search/search.ts";
import { causingLines, countedLines, possibleSenders, readAlertParams, selectsSameLines, type LinkedAlert as Alert } from "../../standing/link.ts";
import { nameAlertInAddress, useCurrentStanding } from "../../state/alert_controls.ts";
import { useGuest } from "../../state/loaded.ts";
import { useAlertRules, useLatestLines, useStandingDocument } from "../../state/loaded_panels.ts";
import { silenceNote } from "../../state/notices.ts";
import { go, results } from "../../state/page.ts";
import { openStanding } from "../../state/place.ts";
import { firing, standing, standingRefused } from "../../state/standing.ts";
import { LineText } from "../../text/line_view.tsx";
import "../../words/panels_zh.ts";
import { roundedLines } from "../../words/quantities.ts";
import { joined, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { appliesTo, RuleActions } from "./actions.tsx";
import { LineList } from "./alert_lines.tsx";
import { newPatterns } from "./firing.tsx";
import { Holds } from "./list.tsx";
import { Problems } from "./problems.tsx";
import { conditionText } from "./rule_text.ts";
import { useSilence } from "./silence.ts";

const examplesMax = 3;

export function LinkedAlert(): JSX.Element {
  const { search } = results.value;
  const all = standing.value;
  if (!search.alert) return <EarlierLink search={search} />;
  const alert = readAlertParams(search.alert);
  return all ? <AlertCard key={`${alert.name} ${alert.value}`} alert={alert} search={search} all={all} /> : <CardWithoutStatus alert={alert} search={search} />;
}

// Identifies the alert of a link from an earlier version, which contains only the alert's search.
function EarlierLink({ search }: { search: Search }): JSX.Element | null {
  const rules = useAlertRules();
  const senders = rules && possibleSenders(search, rules, standing.value?.all ?? []);
  const sender = senders?.length === 1 ? senders[0] : undefined;
  useEffect(() => sender && nameAlertInAddress(sender), [sender?.name]);
  if (!senders || sender || (senders.length === 0 && firing.value.length === 0)) return null;
  const choose = (alert: Alert) => {
    focusToolbar();
    nameAlertInAddress(alert);
  };
  return (
    <section id="alert" class="unnamed" aria-label={t("The alert of this notification")}>
      <p>
        {senders.length > 0
          ? t("This link does not name its alert, and matches several rules. Choose the one that notified you.")
          : t("This link matches no current alert rule, so the alerts that are firing now may be unrelated.")}
      </p>
      <div class="buttons">
        {senders.map((alert) => <Button key={alert.name} onClick={() => choose(alert)}><LineText text={joined(alert.name, alert.value)} /></Button>)}
        {senders.length === 0 && <Button onClick={() => openStanding({ at: "list" })}>{t("Show all alerts")}</Button>}
      </div>
    </section>
  );
}

interface CardProps {
  alert: Alert;
  search: Search;
}

function CardWithoutStatus({ alert, search }: CardProps): JSX.Element {
  const isForbidden = standingRefused.value && !missingAccess.value;
  const sentence = isForbidden ? t("The state of this alert is not available. Viewing it requires access to all topics, or the “alert” permission.") : "";
  return (
    <Frame alert={alert} search={search} level="" summary={<p>{sentence}</p>}>
      {isForbidden && <div class="buttons"><ExtendButton search={search} /></div>}
    </Frame>
  );
}

function AlertCard({ alert, search, all }: CardProps & { all: AllStanding }): JSX.Element {
  useCurrentStanding();
  const status = all.all.find((s) => s.kind === "alert" && s.name === alert.name);
  const { seen, isGone } = useStandingDocument("alert", alert.name, status?.version);
  const guest = useGuest();
  const fired = status && alertIn(status, alert);
  const isFiring = !isGone && status?.state !== "paused" && fired?.state === "firing";
  const gone = guest && guest.topics !== "*" ? t("This rule has been removed, or your permissions do not include it.") : t("This rule has been removed. The lines of its alert are shown below.");
  const summary = (
    <>
      <p role="status">{isGone ? gone : seen && stateSentence(alert, status, fired)}</p>
      {seen && status && <Details alert={alert} search={search} seen={seen} status={status} fired={isFiring ? fired : undefined} />}
    </>
  );
  return (
    <Frame alert={alert} search={search} level={isFiring ? "firing" : ""} summary={summary}>
      {seen ? (
        <RuleActions seen={seen} status={status} value={alert.value}>
          <ExtendButton search={search} />
          <Button onClick={() => openStanding({ at: "one", kind: "alert", name: alert.name, by: alert.value })}>{t("Details")}</Button>
        </RuleActions>
      ) : (
        isGone && <div class="buttons"><ExtendButton search={search} /></div>
      )}
      {seen && status && <Problems status={status} document={seen.document} collapsed />}
      {seen && !alert.kind && <Examples alert={alert} search={search} seen={seen} fired={fired} />}
    </Frame>
  );
}

// The problems of a rule are reported as alerts without a value, but with an error.
function alertIn({ alerts }: Standing, { value, kind }: Alert): Fired | undefined {
  if (kind === "test") return undefined;
  if (kind === "unjudged") return alerts.find((a) => a.state === "unjudged");
  return alerts.find((a) => a.by === value && a.state !== "unjudged" && !!a.error === (kind === "excess"));
}

function stateSentence({ kind, since }: Alert, status?: Standing, fired?: Fired): string {
  if (kind === "test") return t("This notification was only a test.");
  if (status?.state === "paused") return t("The rule is paused, so it is not known whether the problem continues.");
  if (fired?.state === "firing") {
    const time = moment(fired.since);
    if (fired.shapes.length > 0) return joined(t("Still firing since {time}", { time }), newPatterns(fired));
    const isLater = since !== undefined && fired.since > since + 1000;
    const state = isLater ? t("Resolved, but firing again since {time}", { time }) : t("Still firing since {time}", { time });
    return joined(state, !kind && (said(fired.amount) || (fired.lines > 0 && roundedLines(fired.lines))));
  }
  if (!status || status.state === "waiting" || status.alerts.some((a) => a.state === "unjudged"))
    return t("The rule cannot be evaluated at the moment, so it is not known whether the problem continues.");
  if (fired?.reason === "hours_ended") return t("This alert ended because the rule's working hours ended.");
  if (fired?.reason === "group_vanished") return t("This alert ended because its value has not been seen for a day.");
  return t("Resolved. This alert is no longer firing.");
}

interface DetailsProps extends CardProps {
  seen: DocumentVersion;
  fired?: Fired;
}

// `fired` is set only if the alert is firing.
function Details({ alert, search, seen: { document }, status, fired }: DetailsProps & { status: Standing }): JSX.Element {
  const { value, since, kind } = alert;
  const silence = useSilence(document, value, kind ? undefined : (fired ?? (since === undefined ? undefined : { since })));
  const note = selectsSameLines(search, countedLines(document, value)) ? silence : "";
  useEffect(() => {
    silenceNote.value = note;
    return () => void (silenceNote.value = "");
  }, [note]);
  return (
    <>
      {silence && <p>{silence}</p>}
      <small class="condition">{conditionText(document)}</small>
      <div class="holds" role="status">
        <Holds of={{ ...status, holds: status.holds.filter((hold) => appliesTo(hold, document, value)) }} fired={fired} />
      </div>
    </>
  );
}

// The links of some rules open a chart or all patterns, so the card shows what caused the alert.
function Examples({ alert, search, seen: { document }, fired }: DetailsProps): JSX.Element | null {
  const { window, from, to } = search;
  const causes = { ...causingLines(document, alert.value), window, from, to, alert: search.alert };
  const isChart = search.view.tab === "numbers" && text(document, "calc") !== "";
  const lines = useLatestLines(isChart ? causes : undefined, examplesMax, results.value);
  if (search.view.tab === "patterns" && fired?.shapes.length)
    return <ol class="lines-of">{fired.shapes.slice(0, examplesMax).map((shape) => <li><LineText text={shape} /></li>)}</ol>;
  if (!isChart) return null;
  const show = () => {
    focusToolbar();
    go(causes);
  };
  return (
    <div class="alert-causes">
      <LineList lines={lines ?? []} />
      <Button onClick={show}>{t("Show the lines that caused it")}</Button>
    </div>
  );
}

function ExtendButton({ search }: { search: Search }): JSX.Element {
  return <Button onClick={() => go({ ...search, to: "", line: "" })}>{search.to ? t("Extend to now") : t("Refresh")}</Button>;
}

interface FrameProps extends CardProps {
  level: string;
  summary: ComponentChildren;
  children: ComponentChildren;
}

function Frame({ alert, search, level, summary, children }: FrameProps): JSX.Element {
  const close = () => {
    focusToolbar();
    go({ ...search, alert: undefined });
  };
  return (
    <section id="alert" class={level} aria-label={t("The alert of this notification")}>
      <div class="summary">
        <h2>
          <span class={level ? "dot error" : "dot"} />
          <LineText text={joined(alert.name, alert.value)} />
        </h2>
        {summary}
      </div>
      {children}
      <Button class="close" aria-label={t("Close the alert")} onClick={close}>×</Button>
    </section>
  );
}

// Keeps the focus on the page when the focused button is about to disappear. The search box would open a phone's keyboard.
function focusToolbar(): void {
  document.getElementById("members")?.focus();
}

// Renders the buttons that mute, test, pause, edit or remove an alert rule or a managed output.

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import { text } from "../../node/json.ts";
import { said } from "../../node/said.ts";
import type { DocumentVersion, Hold, Standing } from "../../node/standing.ts";
import { mute, pause, resume, sendTest, unmute, type Delivery } from "../../state/alert_controls.ts";
import { removeStanding } from "../../state/changes.ts";
import { closeOnBack, panel } from "../../state/navigation.ts";
import { editStanding, place } from "../../state/place.ts";
import { compact } from "../../state/settings.ts";
import { LineText } from "../../text/line_view.tsx";
import { t } from "../../words/words.ts";
import { Button, ErrorText, Form } from "../controls.tsx";
import { adoptStyles } from "../styles.ts";
import styles from "./alert.css?inline";
import { Refusal } from "./token.tsx";

adoptStyles(styles);

type Action = () => Promise<SaveResult>;
type Prompt = "mute" | "unmute" | "pause" | "remove";

// Returns true if a pause or mute applies to the alert for this value, like alert_rule::is_muted() on the node.
export function appliesTo({ only }: Hold, document: DocumentVersion["document"], value: string): boolean {
  if (!only || only === value || only === `${text(document, "by")}=${value}`) return true;
  return text(document, "list") !== "" && (value.startsWith(`${only}, `) || value.endsWith(`, ${only.replace(`${text(document, "by")}=`, "")}`));
}

interface RuleActionsProps {
  seen: DocumentVersion;
  status?: Standing;
  value: string; // The value of the alert on screen, which can be muted separately. It may be empty.
  children?: ComponentChildren; // An alert's card passes its own buttons, which replace those that manage the rule.
}

// The buttons are in a form, so that pressing Enter retries the last action after the user has entered a token.
export function RuleActions({ seen, status, value, children }: RuleActionsProps): JSX.Element {
  const form = useRef<HTMLDivElement>(null);
  const [prompt, setPrompt] = useState<Prompt>();
  const [result, setResult] = useState<SaveResult>();
  const [deliveries, setDeliveries] = useState<Delivery[] | "sending">();
  const last = useRef<Action | undefined>(undefined);
  const isRunning = useRef(false);
  const isAlert = seen.kind === "alert";
  const paused = seen.document.paused === true;
  const mutes = status?.holds.filter((hold) => !hold.paused && (!children || appliesTo(hold, seen.document, value))).map((hold) => hold.only) ?? [];

  // The focused button is usually about to disappear, so the focus moves to the first button, which always stays.
  const closePrompt = () => {
    form.current?.querySelector("button")?.focus();
    setPrompt(undefined);
  };
  const isOverlay = prompt !== undefined && !!children && compact.value;
  useLayoutEffect(() => (isOverlay ? closeOnBack(closePrompt) : undefined), [isOverlay]);
  const run = async (action: Action) => {
    if (isRunning.current) return;
    isRunning.current = true;
    last.current = action;
    setDeliveries(undefined);
    if (action !== test || result) closePrompt();
    setResult(undefined);
    setResult(await action());
    isRunning.current = false;
  };
  const toggle = (wanted: Prompt) => ({
    "aria-expanded": prompt === wanted,
    onClick: () => {
      setPrompt(prompt === wanted ? undefined : wanted);
      setResult(undefined);
    },
  });
  const test = async () => {
    setDeliveries("sending");
    const sent = await sendTest(seen, setDeliveries);
    if (sent.kind !== "done") setDeliveries(undefined);
    return sent;
  };
  const runs = (action: Action) => ({ onClick: () => void run(action) });
  const pausing = paused ? runs(() => resume(seen)) : isAlert ? toggle("pause") : runs(() => pause(seen));

  return (
    <Form class="decide rule-actions" submit={() => last.current && run(last.current)}>
      <div class="buttons" ref={form}>
        {isAlert && <Button class={mutes.length > 0 ? undefined : "main"} {...toggle("mute")}>{t("Mute")}</Button>}
        {mutes.length > 0 && <Button {...(mutes.length > 1 ? toggle("unmute") : runs(() => unmute(seen, mutes)))}>{t("Unmute")}</Button>}
        {isAlert && !children && <Button {...runs(test)}>{t("Send a test")}</Button>}
        {(paused || !children) && <Button {...pausing}>{paused ? t("Resume") : t("Pause")}</Button>}
        {children ?? (
          <>
            <Button onClick={() => editStanding(seen)}>{t("Edit")}</Button>
            <Button {...toggle("remove")}>{t("Remove …")}</Button>
          </>
        )}
      </div>
      {prompt && <OpenPrompt {...{ prompt, seen, value, mutes }} run={(action) => void run(action)} close={closePrompt} />}
      <div class="deliveries" role="status">{deliveries && <Deliveries deliveries={deliveries} />}</div>
      {/* A dialog over the card may have its own field for the token. */}
      {!(children && panel.value) && <Failure result={result} seen={seen} />}
    </Form>
  );
}

interface PromptProps extends Pick<RuleActionsProps, "seen" | "value"> {
  prompt: Prompt;
  mutes: readonly string[]; // The muted values. An empty string stands for the whole rule.
  run: (action: Action) => void;
  close: () => void;
}

function OpenPrompt({ prompt, seen, value, mutes, run, close }: PromptProps): JSX.Element {
  const remove = async () => {
    const removed = await removeStanding(seen);
    if (removed.kind === "done") place.value = { at: "list" };
    return removed;
  };
  const cancel = <Button onClick={close}>{prompt === "remove" ? t("Keep") : t("Cancel")}</Button>;
  switch (prompt) {
    case "mute":
      return <MutePrompt seen={seen} value={value} choose={(only, duration) => run(() => mute(seen, only, duration))}>{cancel}</MutePrompt>;
    case "unmute":
      return (
        <Choices legend={t("Which mute should end?")}>
          {mutes.map((only) => <Button key={only} onClick={() => run(() => unmute(seen, [only]))}><LineText text={only || t("The whole rule")} /></Button>)}
          <Button onClick={() => run(() => unmute(seen, mutes))}>{t("All of them")}</Button>
          {cancel}
        </Choices>
      );
    case "pause":
      return (
        <Choices legend={t("How long should {name} be paused? The whole rule is not evaluated during a pause.", { name: seen.name })}>
          <Durations choose={(duration) => run(() => pause(seen, duration))} />
          <Button onClick={() => run(() => pause(seen))}>{t("Until it is resumed")}</Button>
          {cancel}
        </Choices>
      );
    case "remove":
      return (
        <Choices legend={t("Remove this rule from the whole cluster?")}>
          <Button class="grave" onClick={() => run(remove)}>{t("Remove")}</Button>
          {cancel}
        </Choices>
      );
  }
}

function Choices({ legend, children }: { legend: string; children: ComponentChildren }): JSX.Element {
  return (
    <fieldset>
      <legend>{legend}</legend>
      <div class="buttons">{children}</div>
    </fieldset>
  );
}

function Durations({ choose }: { choose: (duration: string) => void }): JSX.Element {
  const durations = { "1h": t("1 hour"), "4h": t("4 hours"), "24h": t("1 day") };
  return <>{Object.entries(durations).map(([duration, label]) => <Button onClick={() => choose(duration)}>{label}</Button>)}</>;
}

interface MutePromptProps {
  seen: DocumentVersion;
  value: string;
  choose: (only: string, duration: string) => void;
  children: ComponentChildren;
}

function MutePrompt({ seen, value: current, choose, children }: MutePromptProps): JSX.Element {
  const [field, hasList] = [text(seen.document, "by"), text(seen.document, "list") !== ""];
  // The value is fixed when the prompt opens, so that another alert cannot take its place just before a tap.
  const [value] = useState(field || hasList ? current : "");
  const [only, setOnly] = useState(value);
  const option = (scope: string, label: string) => (
    <label>
      <input type="radio" name="scope" checked={only === scope} onChange={() => setOnly(scope)} />
      <span><LineText text={label} /></span>
    </label>
  );
  return (
    <Choices legend={t("How long should the notifications of {name} be muted?", { name: seen.name })}>
      {value && (
        <div class="scope">
          {option(value, t("Only {value}", { value: hasList ? value : `${field}=${value}` }))}
          {option("", t("The whole rule"))}
        </div>
      )}
      <Durations choose={(duration) => choose(only, duration)} />
      {children}
    </Choices>
  );
}

function Deliveries({ deliveries }: { deliveries: Delivery[] | "sending" }): JSX.Element {
  if (deliveries === "sending") return <p>{t("Sending a test notification …")}</p>;
  if (deliveries.length === 0) return <p>{t("There is nothing to test, because this rule notifies nobody.")}</p>;
  const sentence = ({ receiver, error }: Delivery) =>
    error ? t("The test could not be sent to {receiver}: {reason}", { receiver, reason: said(error) }) : t("{receiver} accepted the test.", { receiver });
  return <>{deliveries.map((one) => <p class={one.error && "error"}><LineText text={sentence(one)} /></p>)}</>;
}

function Failure({ result, seen }: { result?: SaveResult; seen: DocumentVersion }): JSX.Element {
  return (
    <>
      <Refusal written={result} of={seen.kind} />
      {result?.kind === "token" && <button type="submit">{t("Continue")}</button>}
      {result?.kind === "conflict" && (
        <ErrorText>{result.other ? t("Someone else has changed this item. Review the new version first.") : t("Someone else has deleted this item.")}</ErrorText>
      )}
    </>
  );
}

// Shows the status, definition and actions of one alert or managed output. For an alert, it also shows the lines.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import { text } from "../../node/json.ts";
import { nodeName } from "../../node/names.ts";
import { unresolved, type DocumentVersion, type Kind, type Standing } from "../../node/standing.ts";
import { searchOf } from "../../search/question.ts";
import { removeStanding, saveStanding } from "../../state/changes.ts";
import { useStandingDocument } from "../../state/loaded_panels.ts";
import { go } from "../../state/page.ts";
import { closePanel } from "../../state/panel.ts";
import { editStanding, place } from "../../state/place.ts";
import { standing } from "../../state/standing.ts";
import { LineText } from "../../text/line_view.tsx";
import { lasting, rounded } from "../../words/quantities.ts";
import { joined, t } from "../../words/words.ts";
import { Button, ErrorText, Form } from "../controls.tsx";
import { AlertLines } from "./alert_lines.tsx";
import { Asked } from "./asked.tsx";
import { writtenBy } from "./conflict.tsx";
import { Holds, LastError } from "./list.tsx";
import { NewPatterns } from "./new_patterns.tsx";
import { ruleText } from "./rule_text.ts";
import { levelOf, stateText } from "./state.ts";
import { Refusal } from "./token.tsx";

interface StandingDetailsProps {
  kind: Kind;
  name: string;
  by?: string;
}

export function StandingDetails({ kind, name, by }: StandingDetailsProps): JSX.Element {
  const is = standing.value?.all.find((s) => s.kind === kind && s.name === name);
  const { seen, isGone } = useStandingDocument(kind, name, is?.version);
  const ofPatterns = text(seen?.document, "new") !== "";
  const list = text(seen?.document, "list"); // The web UI cannot show the lines of a rule that uses -list.
  return (
    <>
      <h3 class={is && (isFiring(is) ? "error" : levelOf(is))} tabIndex={-1}>
        <span class="dot" />
        <LineText text={name} />
      </h3>
      {isGone ? <p>{t("This item has been removed.")}</p> : is && <StandingFacts {...is} />}
      {seen && (
        <>
          <p>
            <Asked question={savedQuestion(seen.document)} />{" "}
            {list && `list=${list.slice(0, 12)} `}
            {(kind === "transfer" || ofPatterns) && !list && <Button onClick={() => show(seen)}>{t("Show lines")}</Button>}
            {kind === "alert" && <small>{ruleText(seen.document)}</small>}
          </p>
          <StandingActions key={seen.version} seen={seen} />
          {ofPatterns && is && <NewPatterns of={is} />}
          {kind === "alert" && !ofPatterns && <AlertLines all={is ? unresolved(is) : []} document={seen.document} by={by} />}
          <p class="quiet">
            {t("Saved by {who}, {time}", writtenBy(seen))}
          </p>
        </>
      )}
    </>
  );
}

const isFiring = (s: Standing) => s.state === "running" && unresolved(s).some((fired) => fired.state === "firing");

function show({ document }: DocumentVersion): void {
  closePanel();
  go(searchOf(text(document, "question")));
}

function StandingFacts(s: Standing): JSX.Element {
  const facts = joined(
    t(stateText(isFiring(s) ? { state: "firing" } : s)),
    s.kind === "transfer" && s.behindS !== undefined && t("{time} behind", { time: lasting(s.behindS) }),
    s.kind === "transfer" && t("{n} lines/s", { n: rounded(s.rate) }),
    s.refused > 0 && t("{n} rejected", { n: rounded(s.refused) }),
    s.node && t("on node {name}", { name: nodeName(s.node) }),
  );
  return (
    <p>
      {facts}
      <Holds of={s} />
      {s.to && (
        <small>
          <LineText text={s.to} />
        </small>
      )}
      {s.refused > 0 && s.refusedIn && <small>{t("Rejected lines are in {path} on that node.", { path: s.refusedIn })}</small>}
      {s.error && <LastError {...s} />}
    </p>
  );
}

type Act = () => Promise<SaveResult>;

// The actions are in a form, so that pressing Enter retries the last action after the user has entered a token.
function StandingActions({ seen }: { seen: DocumentVersion }): JSX.Element {
  const [removing, setRemoving] = useState(false);
  const [written, setWritten] = useState<SaveResult | undefined>();
  const [last, setLast] = useState<{ act: Act } | undefined>();
  const paused = seen.document.paused === true;
  const run = async (act: Act) => {
    setLast({ act });
    setWritten(await act());
  };
  const pause = () => saveStanding({ ...seen, document: { ...seen.document, paused: !paused } }, seen.version);
  const remove = async () => {
    const done = await removeStanding(seen);
    if (done.kind === "done") place.value = { at: "list" };
    return done;
  };
  return (
    <Form class="decide" submit={() => last && run(last.act)}>
      {removing ? (
        <>
          <span>{t("Remove this rule from the whole cluster?")}</span>
          <Button class="grave" onClick={() => void run(remove)}>{t("Remove")}</Button>
          <Button onClick={() => setRemoving(false)}>{t("Keep")}</Button>
        </>
      ) : (
        <>
          <Button onClick={() => void run(pause)}>{paused ? t("Resume") : t("Pause")}</Button>
          <Button onClick={() => editStanding(seen)}>{t("Edit")}</Button>
          <Button onClick={() => setRemoving(true)}>{t("Remove …")}</Button>
        </>
      )}
      <Refusal written={written} of={seen.kind} />
      {written?.kind === "token" && <button type="submit">{t("Continue")}</button>}
      {written?.kind === "conflict" && (
        <ErrorText>
          {t("Someone else has changed this item. Review the new version first.")}
        </ErrorText>
      )}
    </Form>
  );
}

// A saved rule that names no version of the label rules uses the first. The node warns if that affects the rule.
function savedQuestion(document: DocumentVersion["document"]): string {
  const more = new URLSearchParams({ label_rules: "1", by: text(document, "by"), calc: text(document, "calc") });
  return `${text(document, "question")}&${more.toString()}`;
}

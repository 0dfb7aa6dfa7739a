// Shows the status, definition and actions of one alert or managed output. For an alert, it also shows the lines.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { text } from "../../node/json.ts";
import { nodeName } from "../../node/names.ts";
import { unresolved, type DocumentVersion, type Kind, type Standing } from "../../node/standing.ts";
import { countedLines } from "../../standing/link.ts";
import { useStandingDocument } from "../../state/loaded_panels.ts";
import { standing } from "../../state/standing.ts";
import { LineText } from "../../text/line_view.tsx";
import { lasting, rounded } from "../../words/quantities.ts";
import { joined, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { RuleActions } from "./actions.tsx";
import { AlertLines, showSearch } from "./alert_lines.tsx";
import { Asked } from "./asked.tsx";
import { writtenBy } from "./conflict.tsx";
import { Holds, LastError } from "./list.tsx";
import { NewPatterns } from "./new_patterns.tsx";
import { Interruption, Problems } from "./problems.tsx";
import { ruleText } from "./rule_text.ts";
import { knownLagS, levelOf, stateText } from "./state.ts";

interface StandingDetailsProps {
  kind: Kind;
  name: string;
  by?: string;
}

export function StandingDetails({ kind, name, by }: StandingDetailsProps): JSX.Element {
  const is = standing.value?.all.find((s) => s.kind === kind && s.name === name);
  const { seen, isGone } = useStandingDocument(kind, name, is?.version);
  const ofPatterns = text(seen?.document, "new") !== "";
  const list = text(seen?.document, "list"); // The web UI cannot search for all entries of a list.
  const alerts = is ? unresolved(is) : [];
  const [chosen, choose] = useState(by || undefined);
  const value = chosen ?? alerts[0]?.by ?? "";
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
            {(kind === "transfer" || ofPatterns) && !list && <Button onClick={() => showSearch(countedLines(seen.document, ""))}>{t("Show lines")}</Button>}
            {kind === "alert" && <small>{ruleText(seen.document)}</small>}
          </p>
          <RuleActions seen={seen} status={is} value={value} />
          {kind === "alert" && is && <Problems status={is} document={seen.document} />}
          {ofPatterns && is && <NewPatterns of={is} />}
          {kind === "alert" && !ofPatterns && <AlertLines all={alerts} seen={seen} value={value} choose={choose} />}
          <p class="quiet">
            {t("Saved by {who}, {time}", writtenBy(seen))}
            {is && <Interruption {...is} />}
          </p>
        </>
      )}
    </>
  );
}

const isFiring = (s: Standing) => s.state === "running" && unresolved(s).some((fired) => fired.state === "firing");

function StandingFacts(s: Standing): JSX.Element {
  const lagS = knownLagS(s);
  const facts = joined(
    t(stateText(isFiring(s) ? { state: "firing" } : s)),
    s.kind === "transfer" && lagS !== undefined && t("{time} behind", { time: lasting(lagS) }),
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
      {s.kind === "transfer" && s.error && <LastError {...s} />}
    </p>
  );
}

// A saved rule that names no version of the label rules uses the first. The node warns if that affects the rule.
function savedQuestion(document: DocumentVersion["document"]): string {
  const more = new URLSearchParams({ label_rules: "1", by: text(document, "by"), calc: text(document, "calc") });
  return `${text(document, "question")}&${more.toString()}`;
}

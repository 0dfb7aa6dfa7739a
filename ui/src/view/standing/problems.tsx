// Lists the problems of an alert rule, such as late lines, missed periods and notifications that could not be sent.

import type { JSX } from "preact";
import { text } from "../../node/json.ts";
import { capitalized } from "../../node/said.ts";
import type { DocumentVersion, Period, Standing } from "../../node/standing.ts";
import { moment } from "../../search/clock.ts";
import { countedLines, inRange } from "../../standing/link.ts";
import { lasting } from "../../words/quantities.ts";
import { counted, lineCount, t } from "../../words/words.ts";
import { Button, withCode } from "../controls.tsx";
import { showSearch } from "./alert_lines.tsx";

interface Problem {
  sentence: string;
  period?: Period; // The time range of the lines that the problem affected.
}

const times = ({ from, to }: Period) => ({ from: moment(from), to: moment(to) });

function problemsOf({ error, errorS, alerts, late, lateUnchecked, missed }: Standing, isForPatterns: boolean): Problem[] {
  const errors = new Set([error, ...alerts.filter((a) => a.state !== "resolved").map((a) => a.error)].filter(Boolean));
  const age = (message: string) => (message === error && errorS ? ` (${t("{time} ago", { time: lasting(errorS) })})` : "");
  const problems: Problem[] = [...errors].map((message) => ({ sentence: capitalized({ text: message }) + age(message) }));
  if (late) {
    const ignored = t("The rule ignored {lines} that arrived up to {time} late.", { lines: lineCount(late.lines), time: lasting(late.ageS) });
    problems.push({ sentence: isForPatterns ? ignored : `${ignored} ${t("To count such lines, increase the rule's window or delay.")}`, period: late });
  }
  if (lateUnchecked) problems.push({ sentence: t("An overloaded or older node did not check some late lines in the last day.") });
  if (missed) problems.push({ sentence: t("The rule may have missed an incident between {from} and {to}.", times(missed)), period: missed });
  return problems;
}

// An interruption is not listed as a problem, because even a mute restarts the rule.
export function Interruption({ interrupted, missed }: Standing): JSX.Element | null {
  if (!interrupted || (missed && missed.to >= interrupted.from)) return null;
  return <small>{t("The rule may have been interrupted between {from} and {to}, but it has caught up.", times(interrupted))}</small>;
}

interface ProblemsProps {
  status: Standing;
  document: DocumentVersion["document"];
  collapsed?: boolean;
}

export function Problems({ status, document, collapsed }: ProblemsProps): JSX.Element | null {
  const problems = problemsOf(status, text(document, "new") !== "");
  if (problems.length === 0) return null;
  const show = ({ from, to }: Period) => showSearch(inRange(countedLines(document, ""), from, to + 1000));
  return (
    <details class="rule-problems" open={!collapsed}>
      <summary>{counted(problems.length, "This rule has 1 problem", "This rule has {n} problems")}</summary>
      <ul>
        {problems.map(({ sentence, period }) => (
          <li>
            {withCode(sentence)} {period && !text(document, "list") && <Button onClick={() => show(period)}>{t("Show lines")}</Button>}
          </li>
        ))}
      </ul>
    </details>
  );
}

// Describes since when the lines that a rule waits for have been missing.

import { text } from "../../node/json.ts";
import type { DocumentVersion } from "../../node/standing.ts";
import { moment } from "../../search/clock.ts";
import { countedLines, inRange } from "../../standing/link.ts";
import { ruleOf } from "../../standing/rule.ts";
import { useLatestLines } from "../../state/loaded_panels.ts";
import { t } from "../../words/words.ts";

const weekMs = 7 * 86_400_000;

interface Silence {
  since: number; // The time at which the alert began, in ms.
  lines?: number; // The number of lines in the current window. It is undefined if the alert is no longer firing.
}

// Returns "" if there is no alert or the rule does not detect missing lines, and while the last line is unknown.
export function useSilence(document: DocumentVersion["document"], value: string, alert?: Silence): string {
  const { overMs, fewer } = ruleOf(document);
  const { since = 0, lines } = alert ?? {};
  const isOver = lines === undefined;
  const isSilence = alert && fewer !== undefined && !text(document, "calc");
  const from = since - Math.max(weekMs, 2 * overMs);
  const found = useLatestLines(isSilence ? inRange(countedLines(document, value), from, isOver ? since : undefined) : undefined, 1, lines);
  if (!found) return "";
  const last = found[0]?.time;
  if (isOver) return fewer === 1 ? t("No matching lines arrived between {from} and the alert.", { from: moment(last ?? from) }) : "";
  if (last === undefined) return t("No matching lines have been found since {time}, which is as far back as oklog looked.", { time: moment(from) });
  const time = moment(last);
  return lines === 0 && last <= Date.now() - overMs ? t("No matching lines have arrived since {time}.", { time }) : t("The latest matching line is from {time}.", { time });
}

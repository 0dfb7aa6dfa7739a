// Shows how often an alert would have fired in the displayed time range, and updates as the user edits the rule.

import type { JSX } from "preact";
import { text, texts } from "../../node/json.ts";
import { said } from "../../node/said.ts";
import type { Range } from "../../search/range.ts";
import { ruleOf } from "../../standing/rule.ts";
import { useGroupingWarnings, useJudged } from "../../state/loaded_panels.ts";
import { lasting } from "../../words/quantities.ts";
import { number, t } from "../../words/words.ts";
import { Chart } from "./chart.tsx";

interface PreviewProps {
  document: Readonly<Record<string, unknown>>;
  shown: Range;
}

export function Preview({ document, shown }: PreviewProps): JSX.Element {
  const rule = ruleOf(document);
  const { judged, done, refusal } = useJudged(text(document, "question"), rule, text(document, "by"), shown);
  const warnings = useGroupingWarnings(text(document, "question"), text(document, "by"), shown);
  if (refusal) return <div class="preview"><p class="error" role="status">{said(refusal)}</p></div>;
  if (!judged) return <div class="preview">{t("counting …")}</div>;
  const time = lasting((judged.width * judged.lines.length) / 1000);
  return (
    <div class="preview">
      <Chart judged={judged} rule={rule} />
      <p role="status">
        {done ? (rule.more ?? rule.fewer) !== undefined && wouldHave(judged.times, time) : t("counting …")}
      </p>
      {warnings.length > 0 && (
        <p class="error" role="status">
          {t("The alert may not work with this grouping: {reasons}", { reasons: warnings.map((one) => said(one)).join("; ") })}
        </p>
      )}
      {texts(document, "during").length > 0 && <small>{t("This preview ignores the working hours.")}</small>}
    </div>
  );
}

function wouldHave(times: number, time: string): string {
  if (times === 0) return t("This alert would not have fired in the {time} shown here.", { time });
  if (times === 1) return t("This alert would have fired once in the {time} shown here.", { time });
  return t("This alert would have fired {n} times in the {time} shown here.", { n: number(times), time });
}

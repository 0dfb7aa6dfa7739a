// Shows all statistics for each group over the whole time range. The table also serves as the chart's legend.

import type { JSX } from "preact";
import { fieldIs } from "../../search/condition.ts";
import { type Statistic, type View } from "../../search/view.ts";
import { columnsOf, curvesMax, type Group, type Numbers } from "../../state/numbers.ts";
import { addCondition } from "../../state/page.ts";
import { LineText } from "../../text/line_view.tsx";
import { measured } from "../../words/quantities.ts";
import { number, t } from "../../words/words.ts";
import { OnlyOrWithout, useButtonGrid } from "../tabs/button_grid.tsx";
import { curveColour, groupName } from "./curves.tsx";
import { numbersTitle, statisticName } from "./statistics.ts";

const valueChars = 200;

export function NumbersTable({ numbers, view }: { numbers: Numbers; view: View }): JSX.Element {
  const statistics = columnsOf(view.stat);
  const column = (stat: Statistic) => (stat === view.stat ? "chosen" : "other");
  const lines = view.stat === "count" ? "chosen" : "";
  return (
    <table class="numbers" aria-label={numbersTitle(view)} {...useButtonGrid()}>
      <thead>
        <tr>
          <th scope="col"><LineText text={view.by || t("Group")} /></th>
          {statistics.map((stat) => <th key={stat} scope="col" class={column(stat)}>{statisticName(stat)}</th>)}
          <th scope="col" class={lines}>{t("Lines")}</th>
          <td />
        </tr>
      </thead>
      <tbody>
        {numbers.groups.map((g, place) => (
          <tr key={`${g.group} ${g.value}`}>
            <th scope="row"><GroupName of={g} place={place} /></th>
            {statistics.map((stat) => <td key={stat} class={column(stat)}>{resultText(numbers, stat, g.results[stat])}</td>)}
            <td class={lines}>{number(g.lines)}</td>
            <td class="narrowing">{g.group === "value" && <Narrowing by={view.by} value={g.value} />}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function GroupName({ of, place }: { of: Group; place: number }): JSX.Element {
  return (
    <span class={`curve-name of-${of.group}`}>
      <i style={{ background: place < curvesMax ? curveColour(place) : "none" }} />
      <LineText text={groupName(of).slice(0, valueChars)} />
    </span>
  );
}

export function resultText({ unit, estimated }: Numbers, stat: Statistic, result: number | null | undefined): string {
  const ownUnit = stat === "rate" || stat === "percent" ? stat : stat === "matching" ? "" : unit;
  return typeof result === "number" ? (estimated.includes(stat) ? "~" : "") + measured(result, ownUnit) : "–";
}

function Narrowing({ by, value }: { by: string; value: string }): JSX.Element | null {
  if (!fieldIs(by, value)) return null;
  return <OnlyOrWithout what={`${by}=${value}`} narrow={(not) => addCondition(fieldIs(by, value, { not })!)} />;
}

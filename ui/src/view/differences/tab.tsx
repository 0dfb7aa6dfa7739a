// The "What is different?" tab shows the field values that distinguish the selected lines from a baseline.

import type { JSX } from "preact";
import { baselinesOf, type Baseline } from "../../search/baselines.ts";
import { fieldIs } from "../../search/condition.ts";
import { rangeAt, type Range } from "../../search/range.ts";
import { asksForAll, type Search } from "../../search/search.ts";
import { useCounted } from "../../state/counted.ts";
import { countDifferences, type Difference, type Differences } from "../../state/differences.ts";
import { addCondition, results } from "../../state/page.ts";
import { alreadyParsed } from "../../state/parsing.ts";
import { changeView } from "../../state/view.ts";
import { isZoomed, zoomedOut } from "../../state/zoom.ts";
import { LineText } from "../../text/line_view.tsx";
import { joined, lineCount, t } from "../../words/words.ts";
import { Choices } from "../choices.tsx";
import { adoptStyles } from "../styles.ts";
import { OnlyOrWithout, useButtonGrid } from "../tabs/button_grid.tsx";
import { Failure } from "../tabs/shortcoming.tsx";
import styles from "./differences.css?inline";

adoptStyles(styles);

function offered(s: Search, range: Range): Baseline[] {
  const around = zoomedOut.value && rangeAt({ ...s, ...zoomedOut.value }, Date.now());
  return baselinesOf(s, alreadyParsed(s)?.terms ?? [], range, around, isZoomed(s));
}

export function DifferencesTab(): JSX.Element {
  const of = results.value;
  const isChosen = (b: Baseline) => Number(b.name === of.search.view.against);
  const chosenFirst = (among: Baseline[]) => [...among].sort((a, b) => isChosen(b) - isChosen(a));
  const counted = useCounted(of, countDifferences((range) => chosenFirst(offered(of.search, range))));
  const all = offered(of.search, of.range.value ?? { from: 0, to: 0 });
  const { state, value } = counted;
  const wanted = chosenFirst(all)[0]!;
  const used = all.find((b) => b.name === value?.baseline.name) ?? wanted;
  return (
    <>
      <div class="options">
        <Choices
          name={t("Compare with")}
          labelled
          all={all.map((b) => b.name)}
          chosen={used.name}
          choose={(against) => changeView({ against })}
          title={(name) => all.find((b) => b.name === name)!.title}
        />
      </div>
      <Failure of={of} counted={counted} />
      <p class="summary" role="status">
        {used !== wanted && <>{t("“{wanted}” has no lines to compare, so “{used}” is used instead.", { wanted: wanted.title, used: used.title })}<br /></>}
        {state === "counting" ? t("counting …") : value && summaryOf(value)}
      </p>
      {value && value.rows.length + value.ofRequests.length > 0 && <Shares {...value} />}
      {state === "done" && value && value.otherLines > 0 && value.hidden.length + value.skipped.length > 0 && <Omitted {...value} />}
      {asksForAll(of.search) && !zoomedOut.value && <p>{t("Search, or drag across the chart, to compare the selected lines with the rest.")}</p>}
    </>
  );
}

function summaryOf({ rows, ofRequests, lines, otherLines }: Differences): string {
  if (lines === 0 || otherLines <= 0) return t("There are no lines to compare.");
  return joined(
    rows.length + ofRequests.length === 0 && t("Nothing stands out"),
    t("{lines} compared with {others}", { lines: lineCount(lines), others: lineCount(otherLines) }),
  );
}

function Omitted({ hidden, skipped }: Differences): JSX.Element {
  return (
    <p class="omitted-fields">
      <LineText text={joined(
        hidden.length > 0 && t("Implied by the search and hidden: {fields}", { fields: joined(...hidden) }),
        skipped.length > 0 && t("Not compared: {fields}", { fields: joined(...skipped) }),
      )} />
    </p>
  );
}

function Shares({ rows, ofRequests }: Differences): JSX.Element {
  const cell = (share: number) => (
    <td class="share" style={{ "--share": `${100 * share}%` }}>{share > 0 && share < 0.01 ? "< 1" : Math.round(100 * share)} %</td>
  );
  // The selected lines do not have the fields of their requests' other lines, so they cannot be filtered by them.
  const row = ({ name, value, share, otherShare }: Difference, canFilter: boolean) => (
    <tr>
      <th scope="row"><LineText text={name} />=<b><LineText text={value} /></b></th>
      {cell(share)}
      {cell(otherShare)}
      <td class="narrowing">
        {canFilter && fieldIs(name, value) && <OnlyOrWithout what={`${name}=${value}`} narrow={(not) => addCondition(fieldIs(name, value, { not })!)} />}
      </td>
    </tr>
  );
  return (
    <table id="differences" aria-label={t("What is different?")} {...useButtonGrid()}>
      <thead>
        <tr><th>{t("Field")}</th><th>{t("These lines")}</th><th>{t("Other lines")}</th></tr>
      </thead>
      <tbody>{rows.map((r) => row(r, true))}</tbody>
      {ofRequests.length > 0 && (
        <tfoot>
          <tr><th>{t("In other lines of the same requests")}</th><th>{t("These requests")}</th><th>{t("Other requests")}</th></tr>
          {ofRequests.map((r) => row(r, false))}
        </tfoot>
      )}
    </table>
  );
}

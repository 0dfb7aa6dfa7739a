// The Numbers tab charts a count or a field statistic over time, and lists all statistics in a table.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Histogram } from "../../node/histogram.ts";
import { needsCondition, needsField, needsNumbers } from "../../search/statistic.ts";
import { allStatistics, errorCondition, type Statistic, type View } from "../../search/view.ts";
import { useCounted, type Counter } from "../../state/counted.ts";
import { groupableFields, summarise, summarised } from "../../state/fields.ts";
import { countNumbers, curvesMax, type Numbers } from "../../state/numbers.ts";
import { groupingFields, numericFields } from "../../state/numeric_fields.ts";
import { change, results } from "../../state/page.ts";
import { narrow } from "../../state/settings.ts";
import { changeView, shownView } from "../../state/view.ts";
import { perSecond } from "../../words/quantities.ts";
import { counted, t } from "../../words/words.ts";
import { Pointer } from "../bars/pointer.tsx";
import { timeText, type Stretch } from "../bars/stretch.ts";
import { Choices } from "../choices.tsx";
import { Button, Form, TextInput } from "../controls.tsx";
import { Failure } from "../tabs/shortcoming.tsx";
import { Curves, groupName } from "./curves.tsx";
import { OutliersButton } from "./outliers.tsx";
import { noNumbers, numbersTitle, statisticName } from "./statistics.ts";
import { GroupName, NumbersTable, resultText } from "./table.tsx";

export function NumbersTab(): JSX.Element {
  const of = results.value;
  useEffect(() => void summarise(of), [of]);
  const view = shownView.value;
  const counter: Counter<Numbers> = (s, ...rest) => countNumbers({ ...s, view }, ...rest);
  const lacksField = needsField(view.stat) && !view.field;
  const answer = useCounted(of, lacksField ? undefined : counter, [view.stat, needsField(view.stat) && view.field]);
  const numbers = answer.value;
  return (
    <>
      <Options view={view} unit={numbers?.groups.length ? numbers.unit : undefined} />
      <Failure of={of} counted={answer} />
      {lacksField ? <NoField /> : !numbers && answer.state === "counting" && <p>{t("counting …")}</p>}
      {numbers?.groups.length === 0 && <p role="status">{noNumbers(view)}</p>}
      {numbers && numbers.groups.length > 0 && (
        <>
          <Chart numbers={numbers} view={view} />
          <NumbersTable numbers={numbers} view={view} />
        </>
      )}
      {numbers && numbers.skipped > 0 && <p>{skippedText(numbers.skipped)}</p>}
    </>
  );
}

function NoField(): JSX.Element {
  const { phase, range } = results.value;
  const waits = phase.value === "searching" || (range.value && summarised.value !== results.value);
  return <p role="status">{waits ? t("loading …") : t("None of the newest lines has a numeric field, such as a duration or a size.")}</p>;
}

function skippedText(n: number): string {
  const many = "{n} values were skipped because they are not numbers or have a different unit.";
  return counted(n, "1 value was skipped because it is not a number or has a different unit.", many);
}

// Changing any option also writes the field to the URL, because the UI may have selected the field automatically.
// `unit` is undefined until there are numeric results.
function Options({ view: { stat, field, condition, by }, unit }: { view: View; unit?: string }): JSX.Element {
  const buttonsMax = narrow.value ? 3 : 4;
  const choose = (part: Partial<View>) => changeView({ stat, field, ...part });
  const fieldsFor = (of: Statistic) => (of === "distinct" ? groupingFields : numericFields)(groupableFields.value);
  const fieldFor = (to: Statistic) => ((to === "distinct") === (stat === "distinct") ? field : (fieldsFor(to).find((name) => name !== by) ?? ""));
  return (
    <div class="options">
      <Choices name={t("Statistic")} all={allStatistics} chosen={stat} choose={(to) => choose({ stat: to, field: fieldFor(to) })} title={statisticName} />
      {needsField(stat) && field && (
        <Choices
          name={t("Field")} labelled buttonsMax={buttonsMax} title={String}
          all={fieldsFor(stat)} chosen={field} choose={(to) => choose({ field: to })}
        />
      )}
      {needsCondition(stat) && <ConditionForm key={condition} condition={condition} />}
      <Choices
        name={t("Group by")} labelled buttonsMax={buttonsMax + 1} title={(name) => name || t("none")}
        all={["", ...groupingFields(groupableFields.value, needsField(stat) ? field : "")]} chosen={by} choose={(to) => choose({ by: to })}
      />
      <div class="shortcuts">
        {needsNumbers(stat) && unit !== undefined && (
          <>
            <Button onClick={() => listHighest(field)}>{perSecond[unit] ? t("List the slowest") : t("List the highest")}</Button>
            <OutliersButton field={field} />
          </>
        )}
        {!needsCondition(stat) && <Button onClick={() => choose({ stat: "percent", condition: errorCondition })}>{t("Error rate")}</Button>}
      </div>
    </div>
  );
}

function listHighest(field: string): void {
  const { columns, view } = results.value.search;
  change({ columns: [...new Set([...columns, field])], live: false, view: { ...view, tab: "lines", sort: field } });
}

// The pattern requires an operator, because count(FIELD) is a different function.
function ConditionForm({ condition }: { condition: string }): JSX.Element {
  const [typed, setTyped] = useState(condition);
  return (
    <Form class="one-of condition" submit={() => changeView({ condition: typed.trim() })}>
      <label for="condition">{t("Condition")}</label>
      <TextInput id="condition" required pattern=".+[=~<>].*" title={t("Enter a condition such as status>=500.")} value={typed} set={setTyped} />
      <button type="submit">{t("Apply")}</button>
    </Form>
  );
}

function Chart({ numbers, view }: { numbers: Numbers; view: View }): JSX.Element {
  const [pointed, point] = useState<Stretch>();
  const { spans } = numbers;
  const here = spans && pointed && pointed.at < spans.counts.length ? pointed : undefined;
  const curves = numbers.groups.slice(0, curvesMax);
  const valueAt = (place: number, at: number) => resultText(numbers, view.stat, curves[place]!.points?.[at]);
  const timeAt = (h: Histogram, at: number) => timeText(h, { begun: at, at });
  const spoken = (h: Histogram, { at }: Stretch) => [timeAt(h, at), ...curves.map((g, i) => `${groupName(g)} ${valueAt(i, at)}`)].join(", ");
  return (
    <figure class="curves">
      <figcaption>
        {here ? timeAt(spans!, here.at) : numbersTitle(view)}
        {here && curves.map((g, i) => <span key={i}><GroupName of={g} place={i} /> <b>{valueAt(i, here.at)}</b></span>)}
      </figcaption>
      <div class="chart">
        <Curves numbers={numbers} />
        {spans && <Pointer h={spans} pointed={here} point={point} name={numbersTitle(view)} spoken={(s) => spoken(spans, s)} />}
      </div>
    </figure>
  );
}

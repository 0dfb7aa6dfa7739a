// Renders the column headings, which sort the lines when clicked, and a note about which lines were sorted.

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { serviceField } from "../../node/record.ts";
import { nextSort, sortedLinesMax, sortOf, type Sort } from "../../search/sort.ts";
import { toggleColumn } from "../../state/columns.ts";
import { change, changeSort } from "../../state/page.ts";
import type { Results } from "../../state/results.ts";
import type { SortedResults } from "../../state/sorted_results.ts";
import { LineText } from "../../text/line_view.tsx";
import { counted, lineCount, number, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import type { Look } from "./look.ts";

let clickedHeading = ""; // Sorting replaces the list, so this heading must get the focus back.

export function Headings({ look, results }: { look: Look; results: Results }): JSX.Element {
  const { newest, columns: chosen } = results.search;
  const sort = sortOf(results.search);
  const byTime = () => (sort ? changeSort("") : change({ newest: !newest }));
  return (
    <div class="headings" role="row" aria-rowindex={1}>
      <Heading text={t("Time")} descending={sort ? undefined : newest} sort={byTime} />
      {look.columns.map(({ name }) => (
        <Heading
          key={name}
          text={name === serviceField ? t("service") : name}
          descending={sort?.name === name ? sort.descending : undefined}
          sort={() => changeSort(nextSort(sort, name))}
          remove={chosen.includes(name) ? () => toggleColumn(name) : undefined}
        />
      ))}
      <div role="columnheader"><span>{look.raw ? t("Line") : t("Message")}</span></div>
    </div>
  );
}

interface HeadingProps {
  text: string;
  descending: boolean | undefined; // Undefined if the lines are not sorted by this column.
  sort: () => void;
  remove?: () => void;
}

function Heading({ text, descending, sort, remove }: HeadingProps): JSX.Element {
  const order = descending === undefined ? undefined : descending ? "descending" : "ascending";
  const cell = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (clickedHeading !== text) return;
    clickedHeading = "";
    if (document.activeElement === document.body) cell.current!.querySelector("button")!.focus({ preventScroll: true });
  }, []);
  const clicked = () => {
    clickedHeading = text;
    sort();
  };
  return (
    <div role="columnheader" aria-sort={order} aria-label={text} ref={cell}>
      <Button class="sort" title={t("Sort by {name}", { name: text })} onClick={clicked}>
        <LineText text={text} />
        {order && <span aria-hidden="true">{descending ? " ↓" : " ↑"}</span>}
      </Button>
      {remove && <Button class="remove" aria-label={t("Remove the column {name}", { name: text })} onClick={remove}>×</Button>}
    </div>
  );
}

export function SortNote({ sort, results }: { sort: Sort; results: SortedResults }): JSX.Element {
  void results.version.value;
  const end = results.ends.newer.value;
  const loaded = results.listed.length;
  return (
    <div class="sorted">
      <span role="status">{sortText(sort, results)}</span>
      {end !== "end" && loaded > 0 && loaded < sortedLinesMax && (
        <Button onClick={() => results.more("newer")}>{end === "loading" ? t("loading …") : t("Load more")}</Button>
      )}
      <Button onClick={() => changeSort("")}>{t("Sort by time")}</Button>
    </div>
  );
}

function sortText({ name }: Sort, { summary, listed, phase }: SortedResults): string {
  if (phase.value === "searching") return t("searching …");
  if (!summary.value) return t("Sorting by {name} did not finish.", { name });
  const { lines, withoutField, otherKinds } = summary.value;
  const values = { name, lines: lineCount(lines), n: number(listed.length) };
  const sentences = [
    lines > listed.length ? t("These are the first {n} of {lines} sorted by {name}.", values) : t("{lines} sorted by {name}.", values),
    withoutField && counted(withoutField, "1 line without this field was left out.", "{n} lines without this field were left out."),
    otherKinds && counted(otherKinds, "1 line with another kind of value was left out.", "{n} lines with another kind of value were left out."),
    lines > listed.length && listed.length >= sortedLinesMax && t("Narrow the search to see the rest."),
  ];
  return sentences.filter(Boolean).join(" ");
}

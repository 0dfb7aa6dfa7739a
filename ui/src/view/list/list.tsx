// Shows the list of matching lines. The newest line is at the bottom, unless the user has chosen "Newest first".

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Reading } from "../../state/reading.ts";
import type { Results } from "../../state/results.ts";
import { settings } from "../../state/settings.ts";
import { SortedResults } from "../../state/sorted_results.ts";
import { number, t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { later } from "../dialogs/later.tsx";
import { Edge, Empty } from "./edge.tsx";
import { Headings, SortNote } from "./headings.tsx";
import { cancelOpening, clicked, pressed } from "./input.ts";
import { tracksOf, useLook } from "./look.ts";
import { Row } from "./row.tsx";
import { useRows } from "./rows.ts";
import { useFollowing, useLoadingNearEnds, usePlace, useScrollRequest, useSpareHeight } from "./scrolling.ts";
import { copyInstead, originalLines } from "./selection.ts";
import { SelectionMenu } from "./selection_menu.tsx";
import "../line/line.css";
import "./list.css";

const LinePanel = later(async () => (await import("./panel.tsx")).LinePanel);

export function List({ results }: { results: Results }): JSX.Element {
  const [reading] = useState(() => new Reading());
  const headed = results.search.columns.length > 0;
  const rows = useRows(results);
  const { box, lines, newest, sort, virtual } = rows;
  const look = useLook(results, reading, rows.size.columns);
  const updateFollowing = useFollowing(rows, reading);
  const spare = useSpareHeight(rows);
  const savePlace = usePlace(rows, reading);
  const jump = useScrollRequest(rows, reading); // This must come after useFollowing, so that a request overrides automatic scrolling.
  useLoadingNearEnds(rows, reading);
  const cancelRequest = () => (reading.request.value = undefined); // The user has taken over.
  const scrolled = () => {
    if (!box.current) return; // The last scroll event may arrive after the list has been removed.
    savePlace();
    updateFollowing();
  };
  const showNewest = () => {
    reading.opened.value = undefined;
    results.resume();
  };
  const original = () => originalLines(rows.selected, newest ? [...lines].reverse() : lines);
  const shared = { look, reading, measure: virtual.measureElement };
  const items = virtual.getVirtualItems();
  const active = items.find(({ key }) => key === reading.active.value)?.key; // ARIA may only refer to a rendered row.
  return (
    <div class="lines" onKeyDown={(e) => pressed(e, rows, reading, jump)}>
      {sort && results instanceof SortedResults && <SortNote sort={sort} results={results} />}
      <div
        id="list"
        ref={box}
        role="treegrid"
        aria-label={t("Lines")}
        aria-rowcount={lines.length + Number(headed)}
        aria-activedescendant={active === undefined ? undefined : `r${active}`}
        class={settings.value.wrap ? "wrap" : ""}
        style={{ "--columns": tracksOf(look), "--above": `${rows.above}px` }}
        tabindex={0}
        onScroll={scrolled}
        onWheel={cancelRequest}
        onPointerDown={cancelRequest}
        onMouseDown={cancelOpening}
        onClick={(e) => clicked(e, rows, reading)}
        onCopy={(e) => copyInstead(e, original())}
      >
        {headed && <Headings look={look} results={results} />}
        <div class="all" role="presentation" style={{ height: `${virtual.getTotalSize()}px`, marginBottom: `${spare}px` }}>
          {items.map(({ index, start }) => (
            <Row key={rows.at(index).key} line={rows.at(index)} index={index} top={start} {...shared} />
          ))}
          {/* The edges follow the rows, so that the Tab key reaches surrounding lines first without scrolling away. */}
          {lines.length > 0 && !sort && <Edge side={rows.top} at="top" results={results} />}
          {lines.length > 0 && !sort && <Edge side={rows.bottom} at="bottom" results={results} />}
        </div>
      </div>
      {reading.opened.value && <LinePanel line={reading.opened.value} rows={rows} reading={reading} />}
      {rows.selected && <SelectionMenu results={results} reading={reading} original={original} />}
      <Empty results={results} />
      {results.unseen.value > 0 && (
        <Button id="newest" onClick={showNewest}>{t("{n} new", { n: number(results.unseen.value) })} {newest ? "↑" : "↓"}</Button>
      )}
    </div>
  );
}

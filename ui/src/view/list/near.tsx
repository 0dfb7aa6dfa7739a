// Shows the lines before or after a line inline, from the same source or all sources. The user can load more.

import type { ComponentChildren, JSX } from "preact";
import type { Scope } from "../../search/search.ts";
import { knownValue } from "../../state/line_values.ts";
import type { Line } from "../../state/lines.ts";
import type { Around, Reading } from "../../state/reading.ts";
import type { Side } from "../../state/results.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Cells, useMarks } from "./cells.tsx";
import type { Look } from "./look.ts";
import { keepInPlace } from "./scrolling.ts";

interface NearProps {
  side: Side;
  around: Around;
  look: Look;
  reading: Reading;
}

export function Near({ side, around, look, reading }: NearProps): JSX.Element {
  const { results } = around;
  void results.version.value;
  const lines = around.on(side);
  const more = <Buttons><More side={side} around={around} reading={reading} none={lines.length === 0} /></Buttons>;
  return (
    <div class="near">
      {side === "older" ? more : <Buttons><Which around={around} reading={reading} /></Buttons>}
      {lines.map((l) => <Neighbour key={l.key} line={l} look={look} opened={reading.opened.value === l} />)}
      {side === "newer" && more}
    </div>
  );
}

function Buttons({ children }: { children: ComponentChildren }): JSX.Element {
  return (
    <div role="row">
      <div class="which" role="gridcell">{children}</div>
    </div>
  );
}

function Neighbour({ line, look, opened }: { line: Line; look: Look; opened: boolean }): JSX.Element {
  return (
    <div class="one" role="row" aria-expanded={opened} data-level={line.level} data-key={line.key}>
      <Cells line={line} marks={useMarks(line.line)} look={look} />
    </div>
  );
}

function Which({ around, reading }: Pick<NearProps, "around" | "reading">): JSX.Element {
  const { line } = around;
  const choice = (text: string, scope: Scope) => (
    <Button aria-pressed={scope === around.scope} onClick={() => reading.look(line, scope)}>{text}</Button>
  );
  return (
    <>
      {choice(t("Same source"), "source")}
      {knownValue(line, "host") && choice(t("Same host"), "host")}
      {choice(t("All sources"), "everything")}
      <Button onClick={() => reading.look(line, "nothing")}>{t("Close")}</Button>
    </>
  );
}

function More({ side, around, reading, none }: Omit<NearProps, "look"> & { none: boolean }): JSX.Element {
  const { results } = around;
  const end = results.ends[side].value;
  if (end === "loading" && results.phase.value === "searching") return <span>{t("loading …")}</span>;
  if (end === "end") {
    if (!none) return <span />;
    return <span>{side === "older" ? t("no lines in the previous 24 hours") : t("no later lines yet")}</span>;
  }
  const load = () => {
    keepInPlace(around.line, reading);
    results.more(side);
  };
  return <Button onClick={load}>{end === "loading" ? t("loading …") : side === "older" ? t("10 more before") : t("10 more after")}</Button>;
}

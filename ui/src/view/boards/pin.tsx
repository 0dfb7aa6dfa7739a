// This panel pins the charts and lists of the current search to a dashboard.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { stored } from "../../base/stored.ts";
import { tileKinds, titleChars, titleOf } from "../../node/saved.ts";
import type { Search } from "../../search/search.ts";
import { needsField } from "../../search/statistic.ts";
import type { Tab } from "../../search/view.ts";
import { openBoard } from "../../state/board.ts";
import { summarise } from "../../state/fields.ts";
import { showNotice } from "../../state/notices.ts";
import { results } from "../../state/page.ts";
import { closePanel } from "../../state/navigation.ts";
import { pin, useSaved } from "../../state/saved.ts";
import { savedAddress } from "../../state/searches.ts";
import { settings } from "../../state/settings.ts";
import { shownView } from "../../state/view.ts";
import { t } from "../../words/words.ts";
import { describe, wordsOf } from "../saved/describe.ts";
import { Button, Form, TextInput } from "../controls.tsx";
import { useSaving } from "../saved/saving.tsx";
import { tileName } from "./tile_name.ts";

type Kind = (typeof tileKinds)[number];

export const tabOf: Record<Kind, Tab> = { bars: "lines", list: "lines", numbers: "numbers", patterns: "patterns" };
const lastBoard = stored("oklog.board", String, String); // The name of the most recently used dashboard.

export function PinPanel(): JSX.Element {
  const search = pinnedSearch();
  useEffect(() => void summarise(results.value), []); // Load the fields in order to find a numeric one.
  const isOnScreen = (kind: Kind) => (kind === "bars" ? settings.value.bars : tabOf[kind] === search.view.tab);
  const [checked, setChecked] = useState(() => tileKinds.filter(isOnScreen));
  const [title, setTitle] = useState("");
  const all = useSaved("board");
  const boards = Array.isArray(all) ? all.filter((b) => !b.readOnly) : [];
  const [wanted, setWanted] = useState(lastBoard.value || undefined); // Empty means a new dashboard.
  const board = wanted === "" ? undefined : (boards.find((b) => b.name === wanted) ?? boards[0]);
  const { attempt, problem } = useSaving();
  const offered = tileKinds.filter((kind) => kind !== "numbers" || search.view.field !== "" || !needsField(search.view.stat));
  const chosen = offered.filter((kind) => checked.includes(kind));
  const save = async (opens: boolean) => {
    const tiles = chosen.map((kind) => ({ kind, title: "", query: savedAddress({ ...search, view: { ...search.view, tab: tabOf[kind] } }) }));
    const written = await attempt(undefined, () => pin(tiles, board ?? (title.trim() || wordsOf(search))));
    if (written?.kind === "done" && written.is) pinned(written.is.name, titleOf(written.is.document), opens);
  };
  const toggle = (kind: Kind) => setChecked(checked.includes(kind) ? checked.filter((k) => k !== kind) : [...checked, kind]);
  const disabled = chosen.length === 0 || all === undefined;
  return (
    <Form class="pin" submit={() => save(true)}>
      <fieldset>
        <legend class="asked">{describe(search)}</legend>
        {offered.map((kind) => (
          <label key={kind}>
            <input type="checkbox" checked={checked.includes(kind)} onChange={() => toggle(kind)} />
            {tileName(kind, search.view)}
          </label>
        ))}
      </fieldset>
      {boards.length > 0 && (
        <label>
          {t("Dashboard")}
          <select value={board?.name ?? ""} onChange={(e) => setWanted(e.currentTarget.value)}>
            <option value="">{t("New dashboard")}</option>
            {boards.map((b) => <option key={b.name} value={b.name}>{titleOf(b.document)}</option>)}
          </select>
        </label>
      )}
      {!board && <label>{t("Name")}<TextInput placeholder={wordsOf(search)} maxLength={titleChars} value={title} set={setTitle} /></label>}
      <p class="quiet">{t("Saved items are shared with your colleagues.")}</p>
      <div class="decide">
        {problem}
        <button type="submit" class="main" disabled={disabled}>{t("Pin and open the dashboard")}</button>
        <Button disabled={disabled} onClick={() => void save(false)}>{t("Pin and stay here")}</Button>
      </div>
    </Form>
  );
}

// A relative range such as "the last hour" stays relative. A custom range is fixed, unless its end is "now".
export function pinnedSearch(): Search {
  const { search, range } = results.value;
  const { from, to } = range.value ?? { from: NaN, to: NaN };
  const iso = (ms: number) => new Date(ms).toISOString();
  const times = search.window === "absolute" && !Number.isNaN(from + to) && { from: iso(from), to: search.to && iso(to) };
  return { ...search, ...times, live: false, view: shownView.value };
}

function pinned(name: string, title: string, opens: boolean): void {
  lastBoard.value = name;
  closePanel();
  const action = { text: t("Open the dashboard"), act: () => openBoard(name) };
  if (opens) action.act();
  else showNotice({ about: "pinned", level: "note", text: t("Pinned to “{name}”.", { name: title }), action });
}

// The View menu controls which parts of the UI are shown and how lines are formatted.

import type { JSX } from "preact";
import { sortOf } from "../../search/sort.ts";
import { examined, showChanges } from "../../state/examined.ts";
import { countOverTime } from "../../state/histogram.ts";
import { change, results } from "../../state/page.ts";
import { panel } from "../../state/navigation.ts";
import { choose, compact, settings } from "../../state/settings.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { Menu } from "../dialogs/menu.tsx";
import { showSide, sideShown } from "../side/side.tsx";

function showBars(bars: boolean): void {
  choose({ bars });
  if (bars) countOverTime(results.value); // While the histogram was hidden, only the total was requested.
}

const toggle = (name: string, isOn: boolean, set: (on: boolean) => void, title?: string) => (
  <Button class="choice" aria-pressed={isOn} title={title} onClick={() => set(!isOn)}>{name}</Button>
);

// On a phone, the field list is a dialog that users open often, so its button is placed next to the menu.
export function ViewMenu(): JSX.Element {
  const { search } = results.value;
  const fields = toggle(t("Fields"), sideShown(), showSide, t("Topics, hosts and fields"));
  return (
    <>
      {compact.value && fields}
      <Menu name={t("View")} button={`${t("View")} ▾`}>
        {!compact.value && fields}
        {toggle(t("Chart"), settings.value.bars, showBars, t("Histogram"))}
        {toggle(t("What changed?"), examined.value !== undefined, showChanges)}
        {search.view.tab === "lines" && [
          toggle(t("Newest first"), search.newest && !sortOf(search), (newest) => change({ newest, view: { ...search.view, sort: "" } })),
          toggle(t("Wrap"), settings.value.wrap, (wrap) => choose({ wrap }), t("Show long lines in full")),
          toggle(t("Raw"), settings.value.raw, (raw) => choose({ raw }), t("Show lines as they were written")),
        ]}
        <Button class="choice" onClick={() => (panel.value = "explain")}>{t("Query plan")} …</Button>
      </Menu>
    </>
  );
}

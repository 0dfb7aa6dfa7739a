// Renders the tabs that switch between different views of the search results.

import type { JSX } from "preact";
import { tabs, type Tab } from "../../search/view.ts";
import { results } from "../../state/page.ts";
import { panel } from "../../state/navigation.ts";
import { compact } from "../../state/settings.ts";
import { changeView } from "../../state/view.ts";
import { t, text } from "../../words/words.ts";
import { Choices } from "../choices.tsx";
import { Button } from "../controls.tsx";
import { later } from "../dialogs/later.tsx";
import { List } from "../list/list.tsx";
import "./tabs.css";

export const tabNames: Record<Tab, string> = {
  lines: text("Lines"),
  services: text("Services"),
  patterns: text("Patterns"),
  numbers: text("Numbers"),
  differences: text("What is different?"),
};

const contents = {
  services: later(async () => (await import("../services/tab.tsx")).ServicesTab),
  patterns: later(async () => (await import("../patterns/tab.tsx")).PatternsTab),
  numbers: later(async () => (await import("../numbers/tab.tsx")).NumbersTab),
  differences: later(async () => (await import("../differences/tab.tsx")).DifferencesTab),
};

export function Tabs(): JSX.Element {
  const chosen = results.value.search.view.tab;
  const title = (tab: Tab) => (tab === "differences" && compact.value ? t("Differences") : t(tabNames[tab]));
  return (
    <div id="tabs">
      <Choices name={t("Show as")} all={tabs} chosen={chosen} choose={(tab) => changeView({ tab })} title={title} />
    </div>
  );
}

export function PinButton(): JSX.Element {
  return <Button id="pin" title={t("Pin to a dashboard")} onClick={() => (panel.value = "pin")}>{t("Pin")}</Button>;
}

export function OpenTab(): JSX.Element {
  const { tab } = results.value.search.view;
  if (tab === "lines") return <List results={results.value} key={results.value} />;
  const Content = contents[tab];
  return (
    <section class="tab" key={tab} aria-label={t(tabNames[tab])}>
      <Content />
    </section>
  );
}

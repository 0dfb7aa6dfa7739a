// Lists all keyboard shortcuts, and handles those that work anywhere in the UI.

import { useLayoutEffect } from "preact/hooks";
import { listen } from "../base/wait.ts";
import { tabs } from "../search/view.ts";
import { boardName } from "../state/board.ts";
import { busy, stop } from "../state/page.ts";
import { panel } from "../state/navigation.ts";
import { openAll } from "../state/place.ts";
import { choose, settings } from "../state/settings.ts";
import { standing } from "../state/standing.ts";
import { changeView } from "../state/view.ts";
import { text } from "../words/words.ts";
import { isModified } from "./arrows.ts";
import { focusLines } from "./list/skip.tsx";

interface Shortcut {
  keys: readonly string[];
  does: string;
  act?: (key: string) => void; // Runs anywhere outside text fields. If unset, a component handles the key.
}

export const shortcuts: readonly Shortcut[] = [
  { keys: ["/"], does: text("Go to the search field"), act: () => toField() },
  { keys: ["↓"], does: text("Skip to the lines") },
  { keys: ["Enter"], does: text("Search, or open the selected line") },
  { keys: ["Esc"], does: text("Stop the search, or close the open panel") },
  { keys: ["↓", "↑", "j", "k"], does: text("Next line, previous line") },
  { keys: ["Page ↓", "Page ↑"], does: text("Next page, previous page") },
  { keys: ["Home", "End"], does: text("First line, last line") },
  { keys: ["c"], does: text("Show surrounding lines") },
  { keys: ["+", "-"], does: text("Show or exclude lines with the selected text") },
  { keys: ["w"], does: text("Toggle wrapping of long lines"), act: () => choose({ wrap: !settings.value.wrap }) },
  { keys: ["r"], does: text("Toggle raw lines"), act: () => choose({ raw: !settings.value.raw }) },
  { keys: ["l", "p", "n"], does: text("Show lines, patterns or numbers"), act: (key) => showTab(key) },
  { keys: ["v"], does: text("Services"), act: () => showTab("s") },
  { keys: ["d"], does: text("What is different?"), act: (key) => showTab(key) },
  { keys: ["b"], does: text("Dashboards and saved searches"), act: () => (panel.value = "boards") },
  { keys: ["h"], does: text("Cluster status"), act: () => (panel.value = "cluster") },
  { keys: ["m"], does: text("Agents and their inputs"), act: () => (panel.value = "agents") },
  { keys: ["a"], does: text("Alerts and outputs"), act: () => standing.value && openAll() },
  { keys: ["s"], does: text("Settings"), act: () => (panel.value = "settings") },
  { keys: ["?"], does: text("Keyboard shortcuts"), act: () => (panel.value = "keys") },
];

export function useKeys(): void {
  useLayoutEffect(() => listen(document, "keydown", (e) => pressed(e as KeyboardEvent)), []);
}

// Focuses the search box if there is one. Dashboards have no search box.
function toField(): void {
  const q = document.getElementById("q") as HTMLInputElement | null;
  q?.focus();
  q?.select();
}

function showTab(initial: string): void {
  if (!boardName.value) changeView({ tab: tabs.find((tab) => tab.startsWith(initial)) });
}

function pressed(e: KeyboardEvent): void {
  const at = e.target as HTMLElement;
  const typing = at.matches("input, select, textarea");
  const q = document.getElementById("q");
  const known = shortcuts.find((s) => s.act && s.keys.includes(e.key));
  if (e.key === "Escape") {
    const wasBusy = busy.value;
    if (wasBusy) stop();
    if (wasBusy || at === q) e.preventDefault(); // Otherwise the browser would clear the search box.
  } else if (known && settings.value.shortcuts && !typing && !panel.value && !isModified(e) && !e.defaultPrevented) {
    known.act!(e.key);
    e.preventDefault();
  } else if (e.key === "ArrowDown" && at === q) {
    focusLines();
    e.preventDefault();
  }
}

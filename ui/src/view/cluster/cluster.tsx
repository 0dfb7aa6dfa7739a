// Renders the open dialog and a one-line summary of cluster problems.

import type { ComponentChildren, JSX } from "preact";
import { firstProblem } from "../../state/banner.ts";
import { cluster } from "../../state/cluster.ts";
import { panel, type Panel } from "../../state/navigation.ts";
import { capitalized } from "../../node/said.ts";
import { andMore, t, text } from "../../words/words.ts";
import { Button, withCode } from "../controls.tsx";
import { Dialog } from "../dialogs/dialog.tsx";
import { later } from "../dialogs/later.tsx";
import { Health } from "./health.tsx";

const id = /\b([0-9A-Z]{10})[0-9A-Z]{16}\b/g; // Matches a node ID and captures the short prefix that is displayed.

export function ClusterLine(): JSX.Element | null {
  if (!firstProblem.value) return null;
  const { level, attention } = cluster.value!;
  const first = capitalized(firstProblem.value);
  return (
    <div id="cluster" class={level}>
      <Button title={first.replaceAll("`", "")} onClick={() => (panel.value = "cluster")}>
        <span class="dot" />
        <span class="first">{withCode(first.replace(id, "$1"))}</span>
        <span class="more">{attention.length > 1 ? andMore(attention.length - 1) : t("Show")}</span>
      </Button>
    </div>
  );
}

const Agents = later(async () => (await import("../agents/panel.tsx")).AgentsPanel);
const Standing = later(async () => (await import("../standing/panel.tsx")).StandingPanel);
const Saved = later(async () => (await import("../saved/panel.tsx")).SavedPanel);
const Pin = later(async () => (await import("../boards/pin.tsx")).PinPanel);
const Keep = later(async () => (await import("../keep/panel.tsx")).KeepPanel);
const Drop = later(async () => (await import("../keep/drop.tsx")).DropForm);
const Explain = later(async () => (await import("../list/explain.tsx")).ExplainPanel);
const Settings = later(async () => (await import("../settings/settings.tsx")).Settings);
const Keys = later(async () => (await import("../settings/settings.tsx")).Keys);

const panels: Record<Exclude<Panel, "fields">, [title: string, Inside: () => JSX.Element]> = {
  cluster: [text("Cluster"), Health],
  agents: [text("Agents"), Agents],
  standing: [text("Alerts and outputs"), Standing],
  boards: [text("Dashboards and saved searches"), Saved],
  pin: [text("Pin to a dashboard"), Pin],
  keep: [text("Retention by topic"), Keep],
  drop: [text("New drop rule"), Drop],
  explain: [text("Query plan"), Explain],
  settings: [text("Settings"), Settings],
  keys: [text("Keyboard shortcuts"), Keys],
};

export function Panels(): ComponentChildren {
  if (!panel.value || panel.value === "fields") return null; // The sidebar renders its own dialog.
  const [title, Inside] = panels[panel.value];
  return (
    <Dialog key={panel.value} title={t(title)}>
      <Inside />
    </Dialog>
  );
}

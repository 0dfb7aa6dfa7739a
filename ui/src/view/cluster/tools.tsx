// Shows the toolbar buttons for the cluster status, dashboards, alerts, settings and keyboard shortcuts,
// and a menu that lists the panels by name.

import type { ComponentChildren, JSX } from "preact";
import { sessionName } from "../../node/session.ts";
import type { Level } from "../../node/status.ts";
import { expanded, hasDismissed, toggleBanner } from "../../state/banner.ts";
import { cluster, responds } from "../../state/cluster.ts";
import { panel, type Panel } from "../../state/navigation.ts";
import { compact } from "../../state/settings.ts";
import { ofNodes } from "../../words/quantities.ts";
import { t, text } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { later } from "../dialogs/later.tsx";
import { Menu } from "../dialogs/menu.tsx";
import { Bell } from "../standing/firing.tsx";
import "./cluster.css";

export const levelNames: Record<Level, string> = {
  well: text("OK"),
  warning: text("Problem"), // As in `oklog status`, warnings and errors have the same label.
  error: text("Problem"),
  unknown: text("Unknown"),
};

const ManageChoices = later(async () => (await import("./manage.tsx")).ManageChoices);

export function Tools(): JSX.Element {
  return (
    <span class="tools">
      {hasDismissed.value && (
        <Button id="messages" aria-label={t("Show all messages")} title={t("Show all messages")} aria-expanded={expanded.value} onClick={toggleBanner}>
          <svg viewBox="0 0 16 16" aria-hidden="true">
            <circle cx="8" cy="8" r="6.5" />
            <path d="M8 4.5V6m0 1.2v4.3" />
          </svg>
        </Button>
      )}
      <HealthButton />
      <PanelButton opens="boards" name={t("Dashboards")} title={`${t("Dashboards and saved searches")} (b)`}>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M2 2.5h4.5v4H2zM9.5 2.5H14v4H9.5zM2 9.5h12v4H2z" />
        </svg>
      </PanelButton>
      <Bell />
      <Menu name={t("Manage")} button={compact.value ? "☰" : `${t("Manage")} ▾`} whileOpen={<ManageChoices />} />
      {sessionName.value && (
        <Button id="user" title={t("Signed in as {name}", { name: sessionName.value })} onClick={() => (panel.value = "settings")}>
          {sessionName.value}
        </Button>
      )}
      <PanelButton opens="settings" name={t("Settings")} title={`${t("Settings")} (s)`}>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M1 4h5m4 0h5M1 12h2m4 0h8" />
          <circle cx="8" cy="4" r="2" />
          <circle cx="5" cy="12" r="2" />
        </svg>
      </PanelButton>
      <PanelButton opens="keys" name={t("Keyboard shortcuts")} title={`${t("Keyboard shortcuts")} (?)`}>?</PanelButton>
    </span>
  );
}

function PanelButton({ opens, name, ...props }: { opens: Panel; name: string; title: string; children: ComponentChildren }): JSX.Element {
  return <Button id={opens} aria-label={name} onClick={() => (panel.value = opens)} {...props} />;
}

function HealthButton(): JSX.Element {
  const { level, alive, members } = cluster.value ?? {};
  const shown = responds.value ? level : "error";
  return (
    <Button id="members" title={`${t("Cluster status")} (h)`} onClick={() => (panel.value = "cluster")}>
      <span class={`dot ${shown ?? ""}`} />
      {!responds.value && t("node not responding")}
      {responds.value && level && t(levelNames[level])}
      {responds.value && alive !== undefined && <span class="nodes">{ofNodes(alive, members)}</span>}
    </Button>
  );
}

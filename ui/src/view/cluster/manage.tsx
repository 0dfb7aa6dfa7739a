// Lists the panels by name, including those that have no button of their own in the toolbar.

import type { JSX } from "preact";
import { panel } from "../../state/navigation.ts";
import { openAll } from "../../state/place.ts";
import { standing } from "../../state/standing.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

export function ManageChoices(): JSX.Element {
  const choice = (name: string, open: () => void) => <Button class="choice" onClick={open}>{name}</Button>;
  return (
    <>
      {standing.value && choice(t("Alerts and outputs"), openAll)}
      {choice(t("Retention and drop rules"), () => (panel.value = "keep"))}
      {choice(t("Agents and their inputs"), () => (panel.value = "agents"))}
      {choice(t("Dashboards and saved searches"), () => (panel.value = "boards"))}
      {choice(t("Cluster status"), () => (panel.value = "cluster"))}
    </>
  );
}

// The agents panel shows a table of machines, tags or inputs, a detail view, the input form, or a proposed change.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { said } from "../../node/said.ts";
import { fleet, fleetTrouble, inputs, watchAgents } from "../../state/agents.ts";
import { agentsPlace, openedMachine, shownState, views, type View } from "../../state/agents_place.ts";
import { useGuest } from "../../state/loaded.ts";
import { adminToken } from "../../state/login.ts";
import { number, t, text } from "../../words/words.ts";
import { Button, withCode } from "../controls.tsx";
import { ChangeView } from "./change.tsx";
import { Filter } from "./filter.tsx";
import { InputForm } from "./form.tsx";
import { InputDetails } from "./input.tsx";
import { Inputs } from "./inputs.tsx";
import { MachineDetails } from "./machine.tsx";
import { Machines } from "./machines.tsx";
import { Tags } from "./tags.tsx";
import { stateNames } from "./texts.ts";
import "../standing/standing.css";
import { adoptStyles } from "../styles.ts";
import styles from "./agents.css?inline";

adoptStyles(styles);

export function AgentsPanel(): JSX.Element {
  useEffect(() => watchAgents(openedMachine), []);
  const here = agentsPlace.value;
  const self = useRef<HTMLDivElement>(null);
  // Move the focus into the new view, because the focused element was removed with the previous view.
  useLayoutEffect(() => {
    self.current?.querySelector<HTMLElement>("h3[tabindex], .agents-table")?.focus();
  }, [here, fleet.value !== undefined]);
  const guest = useGuest();
  const trouble = fleetTrouble.value;
  return (
    <div class="health standing agents" ref={self}>
      {trouble && <p class="error">{t(trouble)}</p>}
      {fleet.value?.missing.map((sentence) => <p class="quiet">{withCode(said(sentence))}</p>)}
      {!fleet.value && !trouble && <p>{t("loading …")}</p>}
      {fleet.value && <Tabs />}
      {fleet.value && <CurrentView />}
      {fleet.value && guest && !guest.session && !adminToken.value && <p class="quiet guest">{t("You will be asked for an admin token when you make a change.")}</p>}
      <datalist id="agents-tags">
        {[...new Set(fleet.value?.agents.flatMap((a) => a.tags))].sort().map((tag) => <option value={tag} />)}
      </datalist>
    </div>
  );
}

function CurrentView(): JSX.Element {
  const here = agentsPlace.value;
  switch (here.at) {
    case "machines":
      return <Machines />;
    case "tags":
      return <Tags />;
    case "inputs":
      return <Inputs />;
    case "machine":
      return <MachineDetails key={here.id} id={here.id} />;
    case "input":
      return <InputDetails key={here.name} name={here.name} />;
    case "form":
      return <InputForm key={`${here.draft.name} ${here.draft.refused?.text}`} draft={here.draft} />;
    case "change":
      return <ChangeView {...here} />;
  }
}

const viewNames: Record<View, string> = { machines: text("Machines"), tags: text("Tags"), inputs: text("Inputs") };

function Tabs(): JSX.Element {
  const here = agentsPlace.value.at;
  const agents = fleet.value!.agents;
  const counts = { machines: agents.length, tags: new Set(agents.flatMap((a) => a.tags)).size, inputs: inputs.value.length };
  const isList = (views as readonly string[]).includes(here);
  return (
    <nav aria-label={t("Agents")}>
      {views.map((v) => (
        <Button key={v} aria-current={v === here ? "page" : undefined} onClick={() => (agentsPlace.value = { at: v })}>
          {t(viewNames[v])} <span>{number(counts[v])}</span>
        </Button>
      ))}
      {here === "machines" && <StateFilter />}
      {isList && <Filter />}
      {isList && (
        <Button class="main" onClick={() => (agentsPlace.value = { at: "form", draft: { name: "", document: {} } })}>
          {t("New input")}
        </Button>
      )}
    </nav>
  );
}

// Shows the number of machines in each state. Clicking a state filters the table by it.
function StateFilter(): JSX.Element {
  const counts = new Map<string, number>();
  for (const a of fleet.value!.agents) counts.set(a.state, (counts.get(a.state) ?? 0) + 1);
  const all = [...new Set([...Object.keys(stateNames), ...counts.keys()])].filter((s) => counts.has(s) || s === shownState.value);
  return (
    <span class="states" role="group" aria-label={t("State")}>
      {all.map((s) => (
        <Button key={s} aria-pressed={shownState.value === s} onClick={() => (shownState.value = shownState.value === s ? "" : s)}>
          {`${number(counts.get(s) ?? 0)} ${t(stateNames[s] ?? s)}`}
        </Button>
      ))}
    </span>
  );
}

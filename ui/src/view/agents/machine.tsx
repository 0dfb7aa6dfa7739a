// Shows one machine's inputs, its read position in each file, and its errors.

import type { JSX } from "preact";
import { levelOfAgent } from "../../fleet/health.ts";
import { theseAlone } from "../../fleet/selection.ts";
import type { Agent, AgentInput, Source } from "../../node/agents.ts";
import { said } from "../../node/said.ts";
import { fieldIs } from "../../search/condition.ts";
import { emptySearch } from "../../search/search.ts";
import { fleet, inputNamed, openedAgent } from "../../state/agents.ts";
import { agentsPlace } from "../../state/agents_place.ts";
import { go } from "../../state/page.ts";
import { closePanel } from "../../state/navigation.ts";
import { LineText } from "../../text/line_view.tsx";
import { bytes, lasting, rounded } from "../../words/quantities.ts";
import { andMore, joined, lineCount, number, t } from "../../words/words.ts";
import { Button, Cell, Table, withCode } from "../controls.tsx";
import { InputButtons } from "./input_buttons.tsx";
import { MachineActions } from "./machine_actions.tsx";
import { inputStates, stateNames } from "./texts.ts";

export function MachineDetails({ id }: { id: string }): JSX.Element {
  const listed = fleet.value?.agents.find((a) => a.id === id);
  const a = openedAgent.value?.id === id && listed ? { ...openedAgent.value, name: listed.name } : listed;
  if (!a) return <p>{t("This machine is not known. It will appear when its agent connects.")}</p>;
  return (
    <>
      <h3 tabIndex={-1}>
        <span class={`dot ${levelOfAgent(a)}`} />
        <LineText text={a.name} />
      </h3>
      <MachineFacts {...a} />
      <MachineActions agents={[a]} />
      {a.inputs.length === 0 && <p>{t("This machine has no inputs. Give it a tag, or add an input for it.")}</p>}
      {a.inputs.map((i) => <MachineInput key={i.name} agent={a} input={i} />)}
    </>
  );
}

function MachineFacts(a: Agent): JSX.Element {
  const show = () => {
    closePanel();
    const condition = fieldIs("host", a.host);
    go({ ...emptySearch, conditions: condition ? [condition] : [] });
  };
  const facts = joined(
    `${t(stateNames[a.state] ?? a.state)}${a.state === "ok" ? "" : ` · ${t("last seen {time} ago", { time: lasting(a.heardS) })}`}`,
    a.version,
    t("up {time}", { time: lasting(a.upS) }),
    a.from,
    t("{n} lines/s", { n: rounded(a.rate) }),
    a.waitingLines > 0 && t("{n} lines queued ({size})", { n: number(a.waitingLines), size: bytes(a.waitingBytes) }),
    a.dropped > 0 && t("{n} lines were dropped", { n: number(a.dropped) }),
  );
  return (
    <p>
      {facts}
      <small class="quiet">{a.id}</small>
      {a.error && <small class="error">{withCode(said(a.error))}</small>}
      <Button class="link" onClick={show}>{t("Show lines")}</Button>
    </p>
  );
}

function MachineInput({ agent, input }: { agent: Agent; input: AgentInput }): JSX.Element {
  const { name, state, error, rate, behind, lines, more } = input;
  const known = name !== "" && inputNamed(name);
  return (
    <section class="of-machine" aria-label={name || t("local config")}>
      <h4>
        {known ? (
          <Button class="name" onClick={() => (agentsPlace.value = { at: "input", name })}>{name}</Button>
        ) : (
          name || t("from local config")
        )}{" "}
        <small>
          {joined(t(inputStates[state] ?? state), t("{n} lines/s", { n: rounded(rate) }), lineCount(lines), behind > 0 && t("{size} behind", { size: bytes(behind) }))}
        </small>
      </h4>
      {error && <p class="error">{withCode(said(error))}</p>}
      {known && (
        <div class="actions">
          <InputButtons names={[name]} on={theseAlone([agent])} stopped={state === "paused"} />
        </div>
      )}
      {input.sources.length > 0 && <Sources all={input.sources} />}
      {more > 0 && <p class="quiet">{andMore(more)}</p>}
    </section>
  );
}

function Sources({ all }: { all: readonly Source[] }): JSX.Element {
  const names = [t("Source"), t("Position"), t("Lag"), t("Lines")];
  return (
    <Table columns={names}>
      {all.map((s) => (
        <tr key={s.name} role="row">
          <Cell name={names[0]!}>
            <LineText text={s.name} />
            {s.error && <small class="error">{withCode(said(s.error))}</small>}
          </Cell>
          <Cell name={names[1]!}>{number(s.position)}</Cell>
          <Cell name={names[2]!}>{s.behind > 0 ? number(s.behind) : "–"}</Cell>
          <Cell name={names[3]!}>{number(s.lines)}</Cell>
        </tr>
      ))}
    </Table>
  );
}

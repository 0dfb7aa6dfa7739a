// The retention panel lists each topic's retention period and storage use, or shows the form for one topic.

import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { changeTo, typedTime, type Change, type Keeping, type Kept, type Times, type TopicKeeping } from "../../node/keep.ts";
import { withNames } from "../../node/names.ts";
import { said } from "../../node/said.ts";
import { useKeeping } from "../../state/keep.ts";
import { dollars, lasting } from "../../words/quantities.ts";
import { joined, t } from "../../words/words.ts";
import { sizeSince } from "../cluster/storage.tsx";
import { Button, Cell, Table, withCode } from "../controls.tsx";
import { DropRules } from "./drop.tsx";
import { KeepForm } from "./form.tsx";
import "../standing/standing.css";

type Edit = (change: Change) => void;

export function KeepPanel(): JSX.Element {
  const loaded = useKeeping();
  const [change, edit] = useState<Change>();
  const self = useRef<HTMLDivElement>(null);
  // When the form closes, the focus returns to its topic.
  const editedTopic = useRef<string>(undefined);
  useLayoutEffect(() => {
    if (change) editedTopic.current = change.topic;
    else [...(self.current?.querySelectorAll<HTMLElement>("button.name") ?? [])].find((button) => button.textContent === editedTopic.current)?.focus();
  }, [change]);
  const keeping = loaded?.keeping;
  if (!keeping) return <p>{loaded ? t("Retention by topic is not available on this node.") : t("loading …")}</p>;
  return (
    <div class="health standing" ref={self}>
      {change ? <KeepForm first={change} keeping={keeping} close={() => edit(undefined)} /> : <Topics keeping={keeping} edit={edit} />}
    </div>
  );
}

const timesText = ({ disk, bucket }: Times) =>
  joined(t("{time} on disk", { time: typedTime(disk) }), bucket > 0 && t("{time} in the bucket", { time: typedTime(bucket) }));

function Topics({ keeping, edit }: { keeping: Keeping; edit: Edit }): JSX.Element {
  const { usual, hasBucket, waitsFor, missing, topics } = keeping;
  const columns = [t("Topic"), t("Kept for"), t("On disk"), ...(hasBucket ? [t("In the bucket")] : [])];
  const nodes = withNames(waitsFor.join(", "));
  const upgrade = nodes ? [t("Rules take effect once these nodes are upgraded: {nodes}", { nodes })] : [];
  const warnings = [...upgrade, ...missing.map((sentence) => said(sentence))];
  return (
    <>
      <p>{t("Topics without a rule: {times}", { times: timesText(usual) })}</p>
      {warnings.length > 0 && <ul class="attention warning">{warnings.map((sentence) => <li>{withCode(sentence)}</li>)}</ul>}
      <Table name={t("Retention")} columns={columns}>
        {topics.map((topic) => <TopicRow key={topic.topic} of={topic} hasBucket={hasBucket} edit={edit} />)}
      </Table>
      <DropRules />
    </>
  );
}

function TopicRow({ of, hasBucket, edit }: { of: TopicKeeping; hasBucket: boolean; edit: Edit }): JSX.Element {
  const size = ({ bytes, since }: Kept) => (bytes > 0 ? sizeSince(bytes, since) : "–");
  return (
    <tr role="row">
      <td role="cell">
        <Button class="name" onClick={() => edit(changeTo(of.topic, of.rule ?? of.inForce))}>{of.topic}</Button>
      </td>
      <Cell name={t("Kept for")}>
        <span class={of.rule ? "" : "quiet"}>{timesText(of.inForce)}</span>
        {of.pending.map(({ where, to, inS }) => {
          const values = { to: typedTime(to) || "0", time: lasting(inS) };
          return <small class="warning">{where === "disk" ? t("changes to {to} on disk in {time}", values) : t("changes to {to} in the bucket in {time}", values)}</small>;
        })}
        {of.pending.length > 0 && <Button onClick={() => edit(changeTo(of.topic, of.undo))}>{t("Undo")}</Button>}
      </Cell>
      <Cell name={t("On disk")}>{size(of.disk)}</Cell>
      {hasBucket && (
        <Cell name={t("In the bucket")}>
          {size(of.bucket)}
          {of.bucket.bytes > 0 && <small>{t("{cost} a month", { cost: dollars(of.dollars) })}</small>}
        </Cell>
      )}
    </tr>
  );
}

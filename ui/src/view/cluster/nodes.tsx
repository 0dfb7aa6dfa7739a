// Shows one row per node with its ingest rate, queue size, stored data and disk usage.

import type { JSX } from "preact";
import { moment } from "../../search/clock.ts";
import { nodeName, withNames } from "../../node/names.ts";
import type { Disk, NodeState } from "../../node/status.ts";
import { bytes, lasting, rounded, roundedLines } from "../../words/quantities.ts";
import { counted, joined, t, text } from "../../words/words.ts";
import { Cell, Table, withCode } from "../controls.tsx";

const soonS = 86_400;
const roles: Record<string, string> = { ingeststore: text("ingeststore"), ingest: text("ingest"), store: text("store") };
const silences: Record<string, string> = {
  alive: text("not responding"), suspect: text("not responding"), dead: text("down"), left: text("stopped"),
};

export function Nodes({ nodes }: { nodes: readonly NodeState[] }): JSX.Element {
  const columns = [t("Node"), t("Received"), t("Queued"), t("Stored"), t("Disk")];
  // Nodes do not report these statistics to a user who may read only some topics.
  const hasWork = nodes.some((n) => n.silent || n.waiting || n.held || n.disks.length > 0);
  return (
    <Table columns={columns.slice(0, hasWork ? undefined : 1)}>
      {nodes.map((n) => (
        <tr key={n.name} role="row">
          <Cell name={columns[0]!}>
            <b class={n.level} title={n.name}>
              <span class="dot" />
              {nodeName(n.name)}
            </b>
            <small>{joined(t(roles[n.role] ?? n.role), n.api)}</small>
            <small>{joined(n.version, n.upS !== undefined && t("up {time}", { time: lasting(n.upS) }))}</small>
          </Cell>
          {n.silent ? <Silent {...n} /> : hasWork && <Work of={n} columns={columns} />}
        </tr>
      ))}
    </Table>
  );
}

function Silent({ state, silent }: NodeState): JSX.Element {
  return (
    <td role="cell" colSpan={4} class="error">
      {t(silences[state] ?? state)}
      {silent !== `it is ${state}` && <small>{withCode(withNames(silent))}</small>}
    </td>
  );
}

function Work({ of, columns }: { of: NodeState; columns: readonly string[] }): JSX.Element {
  const { received, stored, waiting, held, senders, senderErrors = 0, lacking = 0, verifying } = of;
  return (
    <>
      <Cell name={columns[1]!}>
        {received === undefined ? "–" : t("{n} lines/s", { n: rounded(received) })}
        {senders !== undefined && <small>{counted(senders, "1 sender", "{n} senders")}</small>}
        {senderErrors > 0 && <small class="error">{t("{n} rejected in the last minute", { n: senderErrors })}</small>}
      </Cell>
      <Cell name={columns[2]!}>
        {!waiting ? "–" : waiting.segments === 0 ? t("none") : bytes(waiting.bytes)}
        {waiting?.oldest && <small>{t("since {time}", { time: moment(Date.parse(waiting.oldest)) })}</small>}
      </Cell>
      <Cell name={columns[3]!}>
        {held ? bytes(held.bytes) : "–"}
        {held && <small>{roundedLines(held.lines)}</small>}
        {stored !== undefined && <small>{t("{n} lines/s", { n: rounded(stored) })}</small>}
        {lacking > 0 && verifying && <small>{counted(lacking, "Verifying 1 partition", "Verifying {n} partitions")}</small>}
        {lacking > 0 && !verifying && (
          <small class="warning">{counted(lacking, "1 partition is under-replicated", "{n} partitions are under-replicated")}</small>
        )}
      </Cell>
      <Cell name={columns[4]!}>
        <Fullest of={of} />
      </Cell>
    </>
  );
}

// As in `df`, space that is reserved for root counts as neither used nor free.
const share = (d: Disk) => d.used / Math.max(1, d.used + d.free);

function Fullest({ of }: { of: NodeState }): JSX.Element | null {
  const disk = [...of.disks].sort((a, b) => share(b) - share(a))[0];
  if (!disk) return null;
  const ours = (of.held?.bytes ?? 0) + (of.held?.trash ?? 0) + (of.waiting?.bytes ?? 0);
  const percent = (part: number) => `${Math.min(100, (100 * part) / Math.max(1, disk.used + disk.free))}%`;
  const soon = disk.fullInS !== undefined && disk.fullInS < soonS;
  return (
    <>
      {t("{share}% of {size}", { share: Math.ceil(share(disk) * 100), size: bytes(disk.total) })}
      <span class="bar" aria-hidden="true" title={disk.path}>
        <span class="ours" style={{ width: percent(Math.min(ours, disk.used)) }} />
        <span class="others" style={{ width: percent(Math.max(0, disk.used - ours)) }} />
      </span>
      <small>{t("oklog uses {size}", { size: bytes(ours) })}</small>
      {disk.fullInS !== undefined && (
        <small class={soon ? "error" : ""}>{t("full in {time}", { time: lasting(disk.fullInS) })}</small>
      )}
      {disk.problem && <small class="error">{withCode(disk.problem)}</small>}
    </>
  );
}

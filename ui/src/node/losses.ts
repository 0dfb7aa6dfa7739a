// Reads the entries of the cluster's loss log, and dismisses them.

import { number } from "../words/words.ts";
import { sendChange, type SaveResult } from "./documents.ts";
import { asText, count, entries, list, part, text, texts, time } from "./json.ts";
import type { Notice } from "./said.ts";

// Selects the entries to dismiss. `kind` may be "all", and an empty subject selects all subjects.
export type Dismissal = { kind: string; subject: string };

export interface Loss {
  notice: Notice; // What happened, followed by the remedy.
  from: number; // ms
  to: number;
  state: "problem" | "ongoing" | "ended";
  nodes: string[];
  dismissal?: Dismissal; // Undefined if the entry stays until its cause is fixed.
}

export function readLoss(j: unknown): Loss {
  const [code, subject, host] = [text(j, "code"), text(j, "subject"), text(j, "host")];
  const reasons = list(j, "reasons").map((reason) => `${text(reason, "text")} (×${number(count(reason, "times") ?? 0)})`);
  const summed = count(j, "entries");
  const values = {
    topic: text(j, "topic"),
    ...Object.fromEntries(entries(j, "values").map(([name, value]) => [name, asText(value)])),
    subject,
    lines: linesOf(j),
    times: number(count(j, "times") ?? 0),
    ...(reasons.length > 0 && { reason: reasons.join("; ") }),
    ...(summed && { entries: number(summed) }),
    ...(host && { agent: host }),
    ...(part(j, "overflow") === true && { overflow: "1" }),
  };
  return {
    notice: { text: [text(j, "text"), text(j, "remedy")].filter(Boolean).join(". "), code, values },
    from: time(j, "from"),
    to: time(j, "to"),
    state: part(j, "problem") ? "problem" : part(j, "ongoing") ? "ongoing" : "ended",
    nodes: texts(j, "nodes"),
    dismissal: part(j, "held") ? undefined : { kind: code, subject: subject || host },
  };
}

// Returns the same English text that a node puts into the values of a notice.
function linesOf(j: unknown): string {
  const n = count(j, "lines");
  if (!n) return "some lines";
  return `${part(j, "uncounted") ? "at least " : ""}${number(n)} ${n === 1 ? "line" : "lines"}`;
}

export function sendDismissal(which: Dismissal, token: string): Promise<SaveResult> {
  return sendChange(`../-/losses/dismiss?${new URLSearchParams(which).toString()}`, { method: "POST", headers: {} }, token);
}

// Parses the status of alerts and managed outputs. Any node can report this status for the whole cluster.

import { count, isObject, list, part, text, texts, time } from "./json.ts";

export type Kind = "alert" | "transfer";
export type DocumentKind = Kind | "receiver" | "input" | "agent" | "search" | "board";

// An alert that is firing or cannot be evaluated. A rule that uses `by` has a separate alert for each field value.
export interface Fired {
  by: string; // The value of the group-by field, or empty if the rule has no such field.
  state: string; // firing, unjudged, resolved
  since: number; // ms
  lines: number; // The number of lines in the window at the last evaluation, or the number of new patterns.
  amount: string; // The result of the rule's function, such as "7.5% (9 of 120)", or empty.
  tooFewLines: boolean;
  reason: string; // Set to hours_ended or group_vanished if the alert was resolved without a recovery.
  shapes: string[]; // The latest new patterns. The list is empty for a rule that counts lines.
  error: string; // The reason why the notification failed.
}

export interface Standing {
  kind: Kind;
  name: string;
  version: string; // The version of the alert's or output's document.
  state: string; // running, paused, waiting, retrying, learning
  node: string;
  to: string;
  behindS?: number;
  given: number;
  rate: number; // In lines per second.
  refused: number;
  refusedIn: string; // The directory on `node` that contains the rejected lines.
  error: string;
  errorS?: number; // Seconds since the error occurred.
  alerts: Fired[];
  shapesKnown?: number; // Set only for a rule that detects new patterns.
  begins?: number; // The time at which the rule starts to report new patterns, in ms.
  tooFewLines: boolean; // True if the last window had fewer lines than the rule requires.
  hoursBegin?: number; // If the rule is outside its working hours, the time at which they next begin, in ms.
  holds: Hold[]; // The pause and any mutes that apply to an alert.
  late?: Period & { lines: number; ageS: number }; // The matches that arrived too late to count.
  lateUnchecked: boolean; // True if some late lines were not examined, so there may have been more.
  missed?: Period; // The rule may have missed an incident in this period.
  interrupted?: Period; // The rule could not read all lines in this period, but has caught up since.
}

export interface Period {
  from: number; // ms
  to: number;
}

export interface Hold {
  paused: boolean; // True for a pause, and false for a mute.
  only: string; // The muted field value, or empty if the whole rule is affected.
  who: string;
  until: number; // The end time in ms, or NaN for an indefinite pause.
}

export interface AllStanding {
  all: Standing[];
  missing: string[]; // The nodes that did not respond.
  supportsControls?: true; // Set if the node supports mutes and timed pauses.
  supportsHours?: true; // Set if the node supports working hours and a minimum number of lines.
}

export function readStanding(answer: unknown): AllStanding {
  const support = part(answer, "shares_and_hours") === true && { supportsHours: true as const };
  const controls = part(answer, "controls") === true && { supportsControls: true as const };
  return { all: list(answer, "standing").flatMap(readOne), missing: texts(answer, "missing"), ...support, ...controls };
}

function readOne(j: unknown): Standing[] {
  const [kind, name] = [text(j, "kind"), text(j, "name")];
  if ((kind !== "alert" && kind !== "transfer") || name === "") return [];
  const n = (member: string) => count(j, member) ?? 0;
  const late = part(j, "late");
  const latePeriod = readPeriod(late);
  const standing: Standing = {
    kind, name, version: text(j, "version"), state: text(j, "state"), node: text(j, "node"), to: text(j, "to"),
    behindS: count(j, "behind_s"), given: n("given"), rate: n("given_a_second"),
    refused: n("refused"), refusedIn: text(j, "refused_in"),
    error: text(j, "error"), errorS: count(j, "error_s"), alerts: list(j, "alerts").map(readFired),
    shapesKnown: count(j, "shapes_known"), begins: text(j, "begins") ? time(j, "begins") : undefined,
    hoursBegin: time(j, "hours_begin") || undefined, tooFewLines: part(j, "too_few_lines") === true,
    holds: list(j, "mutes").map((m) => ({ paused: false, only: text(m, "only"), who: text(m, "who"), until: time(m, "until") })),
    late: latePeriod && { ...latePeriod, lines: count(late, "lines") ?? 0, ageS: count(late, "age_s") ?? 0 },
    lateUnchecked: part(j, "late_unchecked") === true,
    missed: readPeriod(part(j, "missed")), interrupted: readPeriod(part(j, "interrupted")),
  };
  const who = text(j, "paused_by");
  if (who) standing.holds.push({ paused: true, only: "", who, until: time(j, "paused_until") });
  return [standing];
}

function readPeriod(j: unknown): Period | undefined {
  return isObject(j) ? { from: time(j, "from"), to: time(j, "to") } : undefined;
}

function readFired(j: unknown): Fired {
  return {
    by: text(j, "by"), state: text(j, "state"), since: time(j, "since"),
    amount: text(j, "amount"), reason: text(j, "reason"), tooFewLines: part(j, "too_few_lines") === true,
    lines: count(j, "count") ?? 0, shapes: texts(j, "shapes"), error: text(j, "error"),
  };
}

// Returns the firing alerts followed by the alerts that could not be evaluated. Each group is sorted newest first.
export function unresolved({ alerts }: Standing): Fired[] {
  const open = alerts.filter((a) => a.state === "firing" || a.state === "unjudged");
  return open.sort((a, b) => Number(b.state === "firing") - Number(a.state === "firing") || b.since - a.since);
}

// One version of a document, which describes an alert, a managed output, an input, or an agent's tags.
export interface DocumentVersion<K extends DocumentKind = Kind> {
  kind: K;
  name: string;
  version: string;
  author: string;
  written: number; // ms
  document: Readonly<Record<string, unknown>>;
  readOnly?: true; // Set if the user may view the document but not change it.
}

export function readDocumentVersion<K extends DocumentKind>(kind: K, j: unknown): DocumentVersion<K> | undefined {
  const [name, version, document] = [text(j, "name"), text(j, "version"), part(j, "document")];
  if (name === "" || !isObject(document)) return undefined;
  const readOnly = part(j, "read_only") === true && { readOnly: true as const };
  return { kind, name, version, author: text(j, "author"), written: time(j, "written"), document, ...readOnly };
}

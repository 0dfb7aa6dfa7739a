// Parses the cluster's status. The node that serves the web UI collects this status from every node.

import { readInputs, type Input } from "./inputs.ts";
import { count, list, part, text, texts, time } from "./json.ts";
import { shortId } from "./names.ts";
import type { Notice } from "./said.ts";

export type Level = "well" | "warning" | "error" | "unknown"; // "unknown" means the token may not read warnings.

export interface Disk {
  path: string;
  total: number; // bytes
  used: number;
  free: number;
  fullInS?: number;
  problem: string;
}

// A field is undefined if the node is too old to send it or does not have the relevant role.
export interface NodeState {
  name: string; // The node's ID.
  called: string; // The node's display name, which may be empty.
  role: string;
  version: string;
  api: string;
  self: boolean; // True if this node serves the web UI.
  tls: boolean;
  linesPort?: string; // The port to which agents send lines.
  state: string; // alive, suspect, dead, left
  silent: string; // The reason why the node did not respond, or empty if it responded.
  level: Level;
  upS?: number;
  senders?: number;
  senderErrors?: number; // The number of errors in the last minute.
  received?: number; // In lines per second.
  stored?: number; // In lines per second.
  waiting?: { bytes: number; segments: number; oldest: string };
  held?: { bytes: number; trash: number; lines: number; oldest: string };
  lacking?: number; // The number of under-replicated partitions.
  verifying?: boolean; // True if those partitions are only waiting to be verified.
  disks: Disk[];
}

export interface BucketState {
  where: string;
  listed: boolean; // False if the bucket has not been listed yet, so its size is unknown.
  bytes: number;
  oldest: number; // ms
  dollars: number; // The cost per month.
  waiting: number; // The number of bytes that have not been uploaded yet.
}

export interface ClusterState {
  level: Level;
  alive?: number;
  members?: number; // The number of nodes, including nodes that are down.
  copies?: number; // The replication factor.
  coverage: string; // The coverage of query results ("full", "degraded" or "partial"), or empty if unknown.
  attention: Notice[];
  notes: Notice[]; // Informational messages that do not indicate a problem.
  losses: unknown[]; // The entries of the loss log. The panel that shows them parses them (see losses.ts).
  nodes: NodeState[];
  inputs: Input[];
  bucket?: BucketState;
}

const startingS = 60; // A node may not be ready during this many seconds after it starts.

// Parses the response to /-/status?nodes=1, or an older node's response to /-/status.
export function readStatus(j: unknown): ClusterState {
  const said = list(j, "nodes");
  const asked = said.length > 0 ? said : [alone(j)];
  const statuses = asked.map((n) => part(n, "status")).filter((s) => Boolean(s));
  const nodes = asked.map(readNode);
  const answers = worstAnswers(statuses);
  const verdict = part(j, "verdict"); // `oklog status` shows the same verdict. Older nodes omit it.
  const unreachable = nodes.filter((n) => n.silent && n.state !== "dead" && n.state !== "left");
  const expected = text(answers, "coverage");
  const coverage = text(verdict, "coverage") || (unreachable.length > 0 ? "partial" : expected);
  const [inGossip, ...away] = ["alive", "suspect", "dead", "left_with_records"].map((k) =>
    count(part(j, "members"), k),
  );
  const [up, down] = verdict
    ? [count(verdict, "up"), list(verdict, "down").length]
    : [inGossip, away.reduce<number>((sum, n) => sum + (n ?? 0), 0)];
  // The verdict lists each fact once. An older node's verdict has no codes, so the nodes' own notices are used instead.
  const isMerged = part(verdict, "problem_codes");
  const losses = list(verdict, "losses");
  const attention: Notice[] = isMerged ? merged([verdict], "problems", "problem_codes") : [
    ...merged(statuses, "attention", "attention_codes").sort((a, b) => urgency(a) - urgency(b)),
    ...unreachable.map(unheard),
    ...texts(answers, "missing").map((who) => ({ text: lack(expected) + who })),
  ];
  // A token that is limited to some topics does not receive the other nodes' statuses.
  if (attention.length === 0) attention.push(...texts(verdict, "problems").map((problem) => ({ text: problem })));
  const isWithheld = statuses.some((s) => !part(s, "store") && !part(s, "ingest"));
  const state = text(verdict, "state") || (attention.length > 0 ? "problem" : isWithheld ? "unknown" : "ok");
  const factors = statuses.map((s) => part(s, "store")).map((s) => (part(s, "lone") ? 1 : (count(s, "factor_in_force") ?? 0)));
  return {
    level: levelOf(state, nodes, coverage === "partial" || losses.some(isLosingLines)),
    alive: up,
    members: up && up + down,
    copies: count(verdict, "replicas") ?? (Math.max(0, ...factors) || undefined),
    coverage,
    attention,
    notes: merged(isMerged ? [verdict] : statuses, "notes", "note_codes"),
    losses,
    nodes: nodes.filter((n) => n.name !== ""),
    inputs: readInputs(statuses),
    bucket: readBucket(statuses.map((s) => part(s, "bucket")).filter(Boolean)),
  };
}

// Returns the bucket's state according to the store that listed the bucket most recently.
function readBucket(ofStores: unknown[]): BucketState | undefined {
  const age = (b: unknown) => count(b, "listed_s") ?? Infinity;
  const b = ofStores.reduce((newest, next) => (age(next) < age(newest) ? next : newest), ofStores[0]);
  if (!b) return undefined;
  return {
    where: text(b, "where"), listed: age(b) < Infinity, bytes: count(b, "bytes") ?? 0, oldest: time(b, "oldest"),
    dollars: count(b, "dollars_a_month") ?? 0,
    waiting: Math.max(...ofStores.map((s) => count(s, "waiting_bytes") ?? 0)),
  };
}

function alone(j: unknown): unknown {
  const [name, role, version] = ["node", "role", "version"].map((k) => text(j, k));
  return { name, role, version, state: "alive", status: j };
}

// A problem is an error (red) if lines are lost, rejected or missing from results, and a warning otherwise.
function levelOf(state: string, nodes: NodeState[], lacksLines: boolean): Level {
  if (state !== "problem") return state === "ok" ? "well" : "unknown";
  return lacksLines || nodes.some((n) => n.level === "error") ? "error" : "warning";
}

const isLosingLines = (entry: unknown) => part(entry, "problem") && part(entry, "effect") !== "stalled";

function readNode(n: unknown): NodeState {
  const s = part(n, "status");
  const [ingest, store] = [part(s, "ingest"), part(s, "store")];
  const bytes = (of: unknown) => count(of, "bytes") ?? 0;
  return {
    name: text(n, "name"), role: text(n, "role"), version: text(n, "version"),
    api: text(n, "api"), state: text(n, "state"), silent: text(n, "error"),
    called: text(n, "node_name"), self: part(n, "self") === true, tls: part(n, "tls") === true,
    linesPort: list(s, "inputs").map((i) => /^lines :(\d+)$/.exec(text(i, "name"))?.[1]).find(Boolean),
    level: nodeLevel(n),
    upS: count(s, "up_s"),
    senders: count(ingest, "senders"),
    senderErrors: count(ingest, "sender_errors"),
    received: count(ingest, "lines_a_second"),
    stored: count(store, "lines_a_second"),
    waiting: ingest ? { bytes: bytes(ingest), segments: count(ingest, "segments") ?? 0, oldest: text(ingest, "oldest") } : undefined,
    held: store ? { bytes: bytes(store), trash: count(store, "trash_bytes") ?? 0, lines: count(store, "records") ?? 0, oldest: text(store, "oldest") } : undefined,
    lacking: part(store, "lone") ? 0 : count(store, "under_replicated"), // Older single nodes overcount.
    verifying: part(store, "verifying") === true,
    disks: list(s, "disks").map(readDisk),
  };
}

function nodeLevel(n: unknown): Level {
  const s = part(n, "status");
  if (text(n, "error") || !s) return "error";
  const [ingest, store] = [part(s, "ingest"), part(s, "store")];
  const started = (count(s, "up_s") ?? startingS) >= startingS;
  const said = texts(s, "attention").length > 0;
  const refuses = part(ingest, "refused") === true || list(s, "disks").some((d) => text(d, "problem"));
  const stands = (part(s, "ready") === false && started) || part(store, "consuming") === false;
  if (refuses || (stands && said)) return "error";
  return said ? "warning" : ingest || store ? "well" : "unknown";
}

function readDisk(d: unknown): Disk {
  const [total, free] = [count(d, "total") ?? 0, count(d, "free") ?? 0];
  return {
    path: text(d, "path"), problem: text(d, "problem"), total, free,
    used: count(d, "used") ?? total - free,
    fullInS: count(d, "full_in_s"),
  };
}

// Returns the worst query coverage that any node expects.
function worstAnswers(statuses: unknown[]): unknown {
  const rank = (s: unknown) => ["full", "degraded", "partial"].indexOf(text(part(s, "answers"), "coverage"));
  const worst = statuses.reduce((a, b) => (rank(b) > rank(a) ? b : a), statuses[0]);
  return part(worst, "answers");
}

// Warnings that require starting a node are listed first, and warnings that the cluster resolves by itself are last.
export const urgentCodes = [
  ...["member_dead", "member_needed", "member_kept_lines", "member_not_seen", "member_stopped", "only_copy_missing"],
  ...["queue_changed", "queue_changed_node_down", "segments_missing", "clock_jumped", "peer_unreachable"],
];
export const selfHealingCodes = ["repairing", "verifying_replicas", "replacing_copies", "segments_damaged"];

function urgency({ code = "" }: Notice): number {
  return urgentCodes.includes(code) ? 0 : selfHealingCodes.includes(code) ? 2 : 1;
}

function lack(coverage: string): string {
  return coverage === "degraded" ? "query results are complete without " : "query results may be incomplete: ";
}

function unheard({ name, silent }: NodeState): Notice {
  const id = shortId(name);
  return { text: `node ${id} did not respond: ${silent}. If it is down, restart it`, code: "node_silent", values: { id, reason: silent } };
}

// Merges duplicate notices. If only one of several nodes reports a notice, the notice is labelled with that node.
function merged(statuses: unknown[], textsKey: string, codesKey: string): Notice[] {
  const all = new Map<string, Notice>();
  for (const s of statuses) {
    const node = statuses.length > 1 ? shortId(text(s, "node")) : undefined;
    for (const notice of readNotices(list(s, textsKey), list(s, codesKey))) {
      const before = all.get(notice.text);
      all.set(notice.text, { ...before, ...notice, node: before ? undefined : node });
    }
  }
  return [...all.values()];
}

// Pairs each message in `sentences` with the code at the same index in `codes`.
function readNotices(sentences: unknown[], codes: unknown[]): Notice[] {
  return sentences.flatMap((sentence, i): Notice[] => {
    const [code, given] = [text(codes[i], "code"), part(codes[i], "values")];
    // A notice with `covered_by` only gives programs another code for a fact that is already listed.
    if (typeof sentence !== "string" || text(given, "covered_by")) return [];
    const values = Object.fromEntries(Object.keys(given ?? {}).map((name) => [name, text(given, name)]));
    return [code ? { text: sentence, code, values } : { text: sentence }];
  });
}

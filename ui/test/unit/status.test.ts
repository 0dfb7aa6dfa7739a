import assert from "node:assert/strict";
import { test } from "node:test";
import { learnNames } from "../../src/node/names.ts";
import { capitalized, said as inWords } from "../../src/node/said.ts";
import { readStatus, type ClusterState } from "../../src/node/status.ts";

const store = { consuming: true, factor_in_force: 2, records: 5, bytes: 70, lines_a_second: 3 };
const said = (node: string, more: object = {}) => ({
  node, role: "ingeststore", ready: true, up_s: 900, attention: [], store,
  members: { alive: 2 }, answers: { coverage: "full", missing: [] },
  ...more,
});
const member = (status: object | null, error = "", state = "alive") => ({
  name: (status as { node: string } | null)?.node ?? "C", state, status, error,
});
const cluster = (...nodes: object[]) => readStatus({ ...said("A"), nodes });
const shown = (s: ClusterState) => s.attention.map(inWords);

test("cluster: all is well", () => {
  const s = cluster(member(said("A")), member(said("B")));
  assert.equal(s.level, "well");
  assert.deepEqual([s.alive, s.copies, s.coverage, s.attention], [2, 2, "full", []]);
  assert.deepEqual(s.nodes.map((n) => [n.name, n.stored, n.received]), [["A", 3, undefined], ["B", 3, undefined]]);
});

test("cluster: what all nodes say is said once, what one says with its name", () => {
  const s = cluster(
    member(said("A", { attention: ["B is slow"] })),
    member(said("B", { attention: ["B is slow", "my disk will be full"] })),
  );
  assert.equal(s.level, "warning");
  assert.deepEqual(shown(s), ["B is slow", "B: my disk will be full"]);
});

test("cluster: warnings are sorted by their codes, and those without a code keep their order", () => {
  const codes = ["repairing", "a_newer_code", "member_dead"].map((code) => ({ code, values: {} }));
  const s = cluster(
    member(said("A", { attention: ["heals", "other", "urgent"], attention_codes: codes })),
    member(said("B", { attention: ["made by themselves", "start it again"] })),
  );
  assert.deepEqual(shown(s), ["A: urgent", "A: other", "B: made by themselves", "B: start it again", "A: heals"]);
});

test("cluster: red is what refuses lines or leaves them out; other trouble is yellow", () => {
  const of = (more: object) => cluster(member(said("A")), member(said("B", more))).level;
  const attention = ["look here"];
  assert.equal(of({ attention }), "warning");
  assert.equal(of({ attention, ready: false }), "error");
  assert.equal(of({ attention, ready: false, up_s: 3 }), "warning", "it has just been started");
  assert.equal(of({ attention, store: { consuming: false } }), "error");
  assert.equal(of({ attention, ingest: { refused: true } }), "error");
  assert.equal(of({ attention, disks: [{ problem: "read-only" }] }), "error");
  assert.equal(of({ store: { consuming: false } }), "well", "not without a word about it");
  assert.equal(of({ answers: { coverage: "degraded", missing: ["store C"] } }), "warning");
  assert.equal(of({ answers: { coverage: "partial", missing: ["store C"] } }), "error");
});

test("cluster: a node that does not answer is named", () => {
  const s = cluster(member(said("A")), member(null, "connection refused"));
  assert.equal(s.level, "error");
  assert.deepEqual(shown(s), ["node C did not respond: connection refused. If it is down, restart it"]);
  assert.equal(s.coverage, "partial");
});

test("cluster: an older node, which does not know the others, speaks for itself", () => {
  const s = readStatus(said("A", { attention: ["a"], members: { alive: 3 } }));
  assert.deepEqual([s.level, s.alive, shown(s), s.nodes.length], ["warning", 3, ["a"], 1]);
});

const verdict = { state: "ok", coverage: "full", up: 1, down: [], replicas: 1, under_replicated: 0, problems: [] };
const limited = { ...said("A", { store: undefined }), nodes: [] }; // A token that is limited to some topics gets this status.

test("cluster: a single node has 1 replica and is not under-replicated, with or without a verdict", () => {
  const own = said("A", { members: { alive: 1 }, store: { ...store, lone: true, under_replicated: 49 } });
  for (const more of [{ verdict }, {}]) {
    const s = readStatus({ ...own, nodes: [member(own)], ...more });
    assert.deepEqual([s.level, s.alive, s.members, s.copies, s.nodes[0]!.lacking], ["well", 1, 1, 1, 0]);
  }
});

test("cluster: partitions that are being verified are distinguished from under-replicated ones", () => {
  for (const verifying of [true, undefined]) {
    const own = said("A", { store: { ...store, under_replicated: 4, verifying } });
    const [node] = readStatus({ ...own, nodes: [member(own)] }).nodes;
    assert.deepEqual([node!.lacking, node!.verifying], [4, verifying === true]);
  }
});

test("cluster: the verdict takes precedence over the serving node's own counts", () => {
  const nodes = [member(said("A")), member(said("B")), member(null, "it is left", "left")];
  const down = { ...verdict, state: "problem", coverage: "partial", up: 2, down: ["C"], replicas: 3, problems: ["C is down"] };
  const s = readStatus({ ...said("A"), nodes, verdict: down });
  assert.deepEqual([s.level, s.alive, s.members, s.copies, s.coverage], ["error", 2, 3, 3, "partial"]);
  const repaired = readStatus({ ...said("A"), nodes, verdict: { ...down, state: "ok", coverage: "full", problems: [] } });
  assert.deepEqual([repaired.level, repaired.alive, repaired.members, repaired.attention], ["well", 2, 3, []]);
});

test("cluster: the level is unknown for a token that cannot see warnings, with or without a verdict", () => {
  for (const more of [{ verdict: { ...verdict, state: "unknown", replicas: null } }, {}]) {
    const s = readStatus({ ...limited, ...more });
    assert.deepEqual([s.level, s.copies, s.nodes[0]!.level], ["unknown", undefined, "unknown"]);
  }
});

test("cluster: a token that cannot see warnings still sees the verdict's problems", () => {
  const problems = ["node C did not respond"];
  const s = readStatus({ ...limited, verdict: { ...verdict, state: "problem", coverage: "partial", down: ["C"], problems } });
  assert.deepEqual([s.level, s.alive, s.members, shown(s)], ["error", 1, 2, problems]);
});

test("cluster: a further code for a problem is not shown", () => {
  const problem_codes = [{ code: "member_needed", values: {} }, { code: "member_dead", values: { covered_by: "member_needed" } }];
  const merged = { ...verdict, state: "problem", problems: ["one fact", "another code"], problem_codes };
  assert.deepEqual(shown(readStatus({ ...said("A"), verdict: merged })), ["one fact"]);
});

test("cluster: the verdict's merged problems and notes replace those of the nodes", () => {
  const nodes = ["A", "B"].map((name) => member(said(name, { attention: [`as ${name} sees it`], notes: [`noted by ${name}`] })));
  const codes = [{ code: "repairing", values: {} }];
  const merged = { ...verdict, state: "problem", problems: ["one fact"], problem_codes: codes, notes: ["one note"], note_codes: codes };
  const s = readStatus({ ...said("A"), nodes, verdict: merged });
  assert.deepEqual([shown(s), s.notes.map(inWords), s.attention[0]!.code], [["one fact"], ["one note"], "repairing"]);
  const levelWith = (effect: string) => readStatus({ ...said("A"), nodes, verdict: { ...merged, losses: [{ problem: true, effect }] } }).level;
  assert.deepEqual(["stalled", "rejected"].map(levelWith), ["warning", "error"]);
});

test("cluster: an unrecognized verdict is not shown as healthy", () => {
  assert.equal(readStatus({ ...said("A"), verdict: { ...verdict, state: "a_newer_state" } }).level, "unknown");
});

test("cluster: a problem is capitalized, but a node's name keeps its case", () => {
  const id = "01KAHX4ZT0";
  learnNames([{ name: id, called: "attic" }]);
  const all = [{ text: `node ${id} is down` }, { text: `${id} is down` }, { text: "the disk is full", node: id }, { text: "n3: full" }];
  assert.deepEqual(all.map(capitalized), ["Node attic is down", "attic is down", "attic: the disk is full", "n3: full"]);
  learnNames([]);
});

test("cluster: an input is one row for all nodes, and the quiet ones are behind it", () => {
  const inputs = [
    { name: "a quiet one", senders: 0, refused: 0, lines_a_second: 0, last_s: null, peers: [] },
    { name: "loki", senders: 12, refused: 1, lines_a_second: 2, last_s: 9, peers: [{ from: "web2", error: "no", error_s: 60 }] },
  ];
  const more = [
    { name: "loki", senders: 1, refused: 2, lines_a_second: 1, last_s: 3, peers: [{ from: "web1", error: "busy", error_s: 5 }] },
  ];
  const [loki, quiet] = cluster(member(said("A", { inputs })), member(said("B", { inputs: more }))).inputs;
  assert.deepEqual(loki, {
    name: "loki", senders: ["web1", "web2"], more: 11, connected: 0, rate: 3, lastS: 3, refused: 3,
    error: { why: "busy", from: "web1", agoS: 5 }, quiet: false,
  });
  assert.deepEqual([quiet?.name, quiet?.quiet, quiet?.lastS], ["a quiet one", true, undefined]);
});

test("cluster: nonsense says nothing", () => {
  for (const j of [undefined, null, 7, "x", [], {}, { members: 3, attention: "x", nodes: [1, null] }]) {
    const s = readStatus(j);
    assert.deepEqual([s.alive, s.attention, s.notes, s.nodes.length], [undefined, [], [], 0], JSON.stringify(j));
  }
});

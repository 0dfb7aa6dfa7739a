import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { leftOut, reset, restored, switched, tidy, type Document } from "../../src/fleet/document.ts";
import { tagsOf, usesOf } from "../../src/fleet/health.ts";
import { loose, looseText } from "../../src/fleet/loose.ts";
import { followed, older } from "../../src/fleet/progress.ts";
import { readSelection, selectionOf } from "../../src/fleet/selection.ts";
import { retagged, tagsInForce } from "../../src/fleet/tags.ts";
import { documentOf, fieldOf, Mistake, typedOf } from "../../src/fleet/typed.ts";
import { readFleet, type Agent } from "../../src/node/agents.ts";
import { readReach } from "../../src/node/reach.ts";
import { ordered } from "../../src/view/agents/order.ts";

interface Case {
  why: string;
  action: string;
  on?: object;
  before: Document;
  given?: Document;
  after: Document | null;
}

// The tests of `oklog agents` use the same cases.
test("agents: each UI action on an input produces the same configuration as the equivalent CLI command", () => {
  const file = join(process.env.OKLOG_UI!, "../tests/features/fleet/actions.json");
  for (const c of JSON.parse(readFileSync(file, "utf8")) as Case[]) {
    const on = readSelection(c.on);
    const acts: Record<string, () => Document | null> = {
      stop: () => switched(c.before, true, on),
      start: () => switched(c.before, false, on),
      delete: () => (c.on ? leftOut(c.before, on) : null),
      reset: () => reset(c.before, on, "NEW"),
      undo: () => restored(c.given!, c.before),
    };
    assert.deepEqual(acts[c.action]!(), c.after && tidy(c.after), c.why);
  }
});

function agent(host: string, tags: string[], inputs: object[] = [], more: object = {}): Agent {
  const said = { id: `${host}-x`, host, tags, own_tags: tags, state: "ok", lines_a_second: 5, inputs, ...more };
  return readFleet({ agents: [said] }).agents[0]!;
}

test("agents: a word that selects agents is treated as a tag, unless it has a wildcard or matches only a host name", () => {
  const all = [agent("web1", ["web", "eu"]), agent("db1", ["db", "web1"])];
  assert.deepEqual(selectionOf("web, db1 new db*", all), { tags: ["web", "new"], hosts: ["db1", "db*"] });
  assert.deepEqual(selectionOf("WEB1 DB1-x web+eu", all), { tags: ["WEB1", "web+eu"], hosts: ["DB1-x"] });
});

// The node's side of this calculation is tested in tests/features/fleet/reach_test.cc.
test("agents: the node's preview lists the agents that a change affects, and its effect on each", () => {
  const affected = [{ id: "web2", effect: "changes", state: "running" }, { id: "web3", effect: "unheard-of", state: "running" }];
  const answer = { inputs: [{ name: "nginx", reached: ["web2"], later: [{ id: "web1", percent: 98 }], affected }] };
  const web2 = { id: "web2", input: "nginx", effect: "changes", wanted: "running" };
  assert.deepEqual(readReach(answer), [{ name: "nginx", reached: ["web2"], later: ["web1"], affected: [web2] }]);
  const overlaps = [{ path: "/pay.log", reader: "all", other: "payments", moves: true }];
  assert.deepEqual(readReach({ inputs: [{ name: "all", overlaps }] })[0]?.overlaps, overlaps);
  for (const j of [undefined, null, 7, [], { inputs: "x" }]) assert.deepEqual(readReach(j), []);
});

test("agents: the progress of a change shows which agents have applied it, and why the others have not", () => {
  const r = { id: "web1-x", input: "nginx", effect: "changes", wanted: "running" } as const;
  const how = (input: object | undefined, more: object = {}) =>
    followed(r, agent("web1", [], input ? [{ name: "nginx", ...input }] : [], more), "7.B").progress;
  assert.equal(how({ state: "running", version: "7.B" }), "done");
  assert.equal(how({ state: "running", version: "8.A" }), "done", "somebody has changed it since");
  assert.equal(how({ state: "running", version: "6.Z" }), "waits");
  assert.equal(how(undefined, { state: "lost" }), "away");
  assert.equal(how({ state: "failed", version: "7.B", error: "permission denied" }), "failed");
  assert.equal(how({ state: "returned", version: "6.Z", refused_version: "7.B" }), "failed");
  assert.equal(how({ state: "failed", version: "6.Z" }), "waits", "that was the version before");
  assert.equal(followed({ ...r, wanted: "gone" }, agent("web1", []), "7.B").progress, "done");
  assert.deepEqual([older("9.A", "10.A"), older("9.A", "9.B"), older("9.B", "9.B")], [true, true, false]);
});

test("agents: tag changes are stored as additions to and removals from the tags that the agent was started with", () => {
  const own = ["web", "eu"];
  const d = retagged(own, undefined, ["db", "eu"], ["web"]);
  assert.deepEqual(d, { add: ["db"], remove: ["web"] });
  assert.deepEqual(tagsInForce(own, d), ["db", "eu"]);
  assert.deepEqual(retagged(own, d, ["web"], ["db"]), { add: [], remove: [] });
});

test("agents: saving an input through the form preserves configuration keys that the form does not support", () => {
  const d = {
    path: ["/var/log/a", "/b/*"], exclude: ["*.debug.log"], labels: { env: "prod" }, limit: "5MB", rate: 3,
    tags: ["web", "db"], except: { hosts: ["old*"] }, percent: 10, paused: true, switched: [{ paused: false, tags: ["eu"] }],
  };
  assert.deepEqual(documentOf(typedOf("a", d), d), d);
  const journal = { journal: "/j", unit: ["nginx"], topic: "web", labels: { odd: 7 } };
  assert.deepEqual(documentOf(typedOf("j", journal), journal), journal);
  const kafka = { kafka: "k1:9092", topics: ["^web-.*"], set: { "security.protocol": "SSL" } };
  assert.deepEqual(documentOf(typedOf("k", kafka), kafka), kafka);
  const typed = { ...typedOf("", {}), path: " /a \n\n/b", tags: "web，db", labels: "env = prod" };
  assert.deepEqual(documentOf(typed, {}), { path: ["/a", "/b"], labels: { env: "prod" }, tags: ["web", "db"] });
  assert.deepEqual(documentOf({ ...typed, more: "limit 5MB" }, {}), new Mistake("Expected “key: value”: {text}", "limit 5MB"));
  assert.deepEqual(["tags", "except.hosts", "set.sasl.password", "path[1]", ""].map((key) => fieldOf(key)), ["tags", "except.tags", undefined, "path", undefined]);
});

test("agents: values entered in the form are parsed in the same way as in a configuration file", () => {
  const same: [string, unknown][] = [
    ...([["5MB", "5MB"], ["true", true], ["[nginx, 'php-fpm']", ["nginx", "php-fpm"]], ["[]", []]] as [string, unknown][]),
    ...([["{security.protocol: SSL, n: 3}", { "security.protocol": "SSL", n: 3 }], ['["a, b", c]', ["a, b", "c"]]] as [string, unknown][]),
    ...([["[a, {b: [c]}]", ["a", { b: ["c"] }]], ["[a] b", "[a] b"], ["", ""], ["it's", "it's"]] as [string, unknown][]),
  ];
  for (const [text, value] of same) assert.deepEqual(loose(text), value, text);
  for (const value of ["true", "5", "a", "[a]", ["a"], 7, { a: null }]) assert.deepEqual(loose(looseText(value)), value);
});

test("agents: rows keep their order while the pointer is over them", () => {
  const rows = [{ k: "web10", n: 1 }, { k: "web2", n: 9 }, { k: "db1", n: 5 }];
  const order = (held: string[], down = true) => ordered(rows, (r) => r.n, (r) => r.k, down, held).map((r) => r.k);
  assert.deepEqual(order([]), ["web2", "db1", "web10"]);
  assert.deepEqual(order(["web10", "gone", "db1"]), ["web10", "db1", "web2"]);
  assert.deepEqual(ordered(rows, () => 0, (r) => r.k, true, []).map((r) => r.k), ["db1", "web2", "web10"]);
});

test("agents: each tag and input has a summary of its machines, and malformed responses are ignored", () => {
  const input = (state: string) => ({ name: "nginx", version: "1.A", state, lines_a_second: 2, error: state === "failed" ? "no" : "" });
  const all = [
    ...[agent("web1", ["web"], [input("running")]), agent("web2", ["web", "eu"], [input("failed")])],
    agent("web3", ["web"], [input("running")], { state: "lost" }),
  ];
  const [web] = tagsOf(all);
  assert.deepEqual([web!.name, web!.agents.length, web!.states, web!.inputs, web!.trouble, web!.rate], ["web", 3, { ok: 2, lost: 1 }, ["nginx"], 1, 10]);
  const reach = [{ name: "nginx", reached: ["web1-x", "web3-x"], later: ["web2-x"], affected: [] }];
  const useOf = (version: string) => usesOf(all, [{ name: "nginx", version, document: { tags: ["web"] } }], reach);
  const [use] = useOf("1.A");
  assert.deepEqual([use!.notYet, useOf("2.A")[0]!.notYet], [0, 1]);
  assert.deepEqual([use!.meant, use!.runs, use!.fails.length, use!.away, use!.rate], [3, 1, 1, 1, 4]);
  const twins = ["a", "b"].map((id) => ({ id, host: "vm" }));
  assert.deepEqual(readFleet({ agents: [...twins, { id: "c", host: "db1" }] }).agents.map((a) => a.name), ["a", "b", "db1"]);
  for (const j of [undefined, null, 7, [], { agents: "x" }, { agents: [7, {}] }]) assert.deepEqual(readFleet(j), { agents: [], missing: [] });
});

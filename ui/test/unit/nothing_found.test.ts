import assert from "node:assert/strict";
import { test } from "node:test";
import type { readAnswer } from "../../src/node/answer.ts";
import { whyNothing } from "../../src/state/nothing_found.ts";
import { where } from "../../src/search/condition.ts";
import { emptySearch, type Search } from "../../src/search/search.ts";
import { textOf, type Term } from "../../src/search/terms.ts";
import { words } from "../../src/words/words.ts";
import { zh } from "../../src/words/zh.ts";
import { parsedAs, term } from "./terms.ts";

// A node where the requests that `found` accepts have a match.
async function hint(s: Partial<Search>, found: (p: URLSearchParams) => boolean, ...terms: Term[]) {
  const asked: string[] = [];
  const ask: typeof readAnswer = async (url, _signal, sink) => {
    const p = new URL(url, "http://node/ui/").searchParams;
    assert.equal(p.get("limit"), "1");
    asked.push(url);
    if (found(p)) sink.records([{ ulid: "", time: 0, topic: "", line: "", continuation: false }]);
    return { kind: "done" };
  };
  const over = new AbortController();
  const h = await whyNothing({ ...emptySearch, typed: textOf(terms), ...s }, parsedAs(terms), over.signal, ask);
  over.abort();
  return { action: h?.action, search: h?.search, asked: asked.length, ...(h && { text: h.text }) };
}

const conditions = [where("host=web1")];

test("nothing found: ignoring case would find something", async () => {
  const h = await hint({ q: "Error", conditions }, (p) => p.has("i"));
  assert.equal(h.action, "Ignore case");
  assert.deepEqual(h.search, { ...emptySearch, q: "Error", conditions, anyCase: "words" });
});

test("nothing found: an expression was taken literally, or a topic sought as text", async () => {
  assert.equal((await hint({ q: "a.*b" }, (p) => p.has("regex"))).action, "Search with Regex");
  const topic = await hint({ q: "web" }, (p) => p.get("where") === "topic=web" && p.get("q") === "");
  assert.equal(topic.action, "Show this topic");
});

test("nothing found: where nothing else would help, nothing is said, or even asked", async () => {
  assert.equal((await hint({ q: "a.*b" }, () => false)).action, undefined);
  for (const s of [
    { q: "" },
    { q: "x", invert: true },
    { q: "404 ", anyCase: false },
    { q: "a b", anyCase: true },
  ]) {
    assert.deepEqual(await hint(s, () => true), { action: undefined, search: undefined, asked: 0 });
  }
});

test("nothing found: elsewhere there is something", async () => {
  const h = await hint({ q: "404", conditions }, (p) => !p.has("where"));
  assert.equal(h.action, "Search without host=web1");
  assert.deepEqual(h.search, { ...emptySearch, q: "404", conditions: [{ ...conditions[0], off: true }] });
});

test("nothing found: of several words, those that occur nowhere are named", async () => {
  const h = await hint({}, (p) => !/why|is/.test(p.get("search")!), ...["why", "is", "checkout", "slow"].map((word) => term(word)));
  assert.deepEqual([h.text, h.search?.typed], ["There are matches without why, is.", "checkout slow"]);
});

test("nothing found: the node's offers are tried, alone and together", async () => {
  const terms = [term("site:a", { code: "other_name", text: "host=a" }), term("program:b", { code: "other_name", text: "app=b" })];
  const finding = (search: string) => hint({}, (p) => p.get("search") === search, ...terms);
  assert.equal((await finding("site:a app=b")).action, "Search for app=b");
  assert.equal((await finding("host=a app=b")).search?.typed, "host=a app=b");
});

test("nothing found: a day among the words is offered as the time range", async () => {
  const { search } = await hint({}, () => false, term("ann"), term("after:2026/12/20", { code: "time", from: "2026-12-20" }));
  assert.deepEqual(search, { ...emptySearch, typed: "ann", window: "absolute", from: "2026-12-20" });
});

test("nothing found: each hint and its button are translated", async () => {
  words.value = zh;
  try {
    for (const s of [{ q: "404", conditions }, { q: "1|2" }, { q: "É" }, { q: "404" }]) {
      const { text, action } = await hint(s, () => true);
      assert.doesNotMatch(`${text!} ${action!}`.replaceAll("host=web1", ""), /[a-z]/i);
    }
  } finally {
    words.value = {};
  }
});

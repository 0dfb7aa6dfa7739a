import assert from "node:assert/strict";
import { test } from "node:test";
import { olderNode } from "../../src/node/ask.ts";
import type { Notice } from "../../src/node/said.ts";
import { ownWords } from "../../src/node/search_refusals.ts";
import { words } from "../../src/words/words.ts";
import { zh } from "../../src/words/zh.ts";

process.env.TZ = "UTC";

const invalid = (values: Record<string, string>): Notice => ({ text: "reworded", code: "invalid_query", values });
const rows: [Notice, RegExp][] = [
  [invalid({ problem: "regex_bracket", part: "[1" }), /is missing a closing “\]”: \[1$/],
  [invalid({ problem: "regex_syntax", part: "*", condition: "a~*" }), /not valid: \*$/],
  [invalid({ problem: "time", name: "from", time: "99" }), /^“From” is not a time: 99\./],
  [invalid({ problem: "range", from: "2026-01-02T00:00:00.000Z", to: "2026-01-01T00:00:00.999Z" }), /ends \(2026-01-01 00:00:00\) before/],
  [invalid({ problem: "quantity", condition: "a>b" }), /^a>b needs a number/],
  [invalid({ problem: "size" }), /too long/],
  [{ text: olderNode.where, code: "older_node" }, /older version/],
];

test("refusals: common search errors have their own UI messages in both languages", (t) => {
  t.after(() => (words.value = {}));
  for (const [cause, expected] of rows) assert.match(ownWords(400, cause) ?? "", expected);
  assert.equal(ownWords(400, invalid({ problem: "constructor" })), undefined);
  assert.equal(ownWords(400, { text: "parsing 'where': at most 32 conditions" }), undefined);
  words.value = zh;
  for (const [cause] of rows) assert.doesNotMatch(ownWords(400, cause)!.replace("yesterday", ""), /[a-z]{3}/, cause.text);
});

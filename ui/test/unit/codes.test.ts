// Checks the web UI against the file that lists the message codes that nodes send. A C++ test checks the same file
// against the code tables in the node's source.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, test } from "node:test";
import { readRefusal } from "../../src/node/documents.ts";
import { readLoss } from "../../src/node/losses.ts";
import { loadTranslations, said } from "../../src/node/said.ts";
import { selfHealingCodes, urgentCodes } from "../../src/node/status.ts";
import { noticesZh, reasonsZh, refusalsZh, warningsZh } from "../../src/words/said_zh.ts";
import { words } from "../../src/words/words.ts";
import "../../src/words/panels_zh.ts";
import { zh } from "../../src/words/zh.ts";

await loadTranslations();

const file = join(process.env.OKLOG_UI!, "../tests/data/node_codes.json");
type Codes = Record<"notices" | "refusals" | "document_refusals", Record<string, string>>;
const { notices, refusals, document_refusals: ofDocuments } = JSON.parse(readFileSync(file, "utf8")) as Codes;
const names = (text: string) => [...new Set(text.match(/(?<=\{)\w+/g) ?? [])].sort();

afterEach(() => (words.value = {}));

test("codes: each notice has a translation with the same placeholders", () => {
  for (const [code, english] of Object.entries(notices)) {
    assert.ok(code in noticesZh, `add ${code} to src/words/said_zh.ts`);
    assert.deepEqual(names(noticesZh[code]!), names(english), code);
  }
});

test("codes: every reason for rejecting lines has a Chinese translation that is looked up by its code", () => {
  assert.deepEqual(Object.keys(refusals).filter((code) => !(code in refusalsZh)), []);
});

test("codes: the UI classifies notices only by codes that exist", () => {
  assert.deepEqual([...urgentCodes, ...selfHealingCodes].filter((code) => !(code in notices)), []);
});

test("codes: the translation of a notice is looked up by its code", () => {
  const notice = { text: "new words", code: "buffer_time_left", values: { id: "N1", time: "30 hours" }, node: "N1" };
  assert.equal(said(notice), "N1: new words");
  words.value = zh;
  assert.equal(said(notice), "N1：按当前速度，N1 的接收空间还能维持 30 小时");
  assert.equal(said({ text: "new words", code: "constructor" }), "new words");
  assert.equal(said({ text: "2 members do not answer" }), "2 members do not answer");
});

test("codes: the translation of a loss includes its agent, its node and the number of similar entries", () => {
  words.value = zh;
  const values = { sender: "web1", input: "Loki", labels: "pod", reporter: "n2", more: "4" };
  assert.match(said({ text: "", code: "labels_cut", values }), /^n2：来自 web1.*还列出了 4 个同类条目$/);
  const { notice, dismissal } = readLoss({ code: "labels_cut", host: "db1", overflow: true, entries: 7, lines: 1200, uncounted: true });
  assert.match(said(notice), /^采集端 db1：labels_cut 类条目过多.* 7 个条目涉及至少 1,200 行日志。处理方法/);
  assert.deepEqual(dismissal, { kind: "labels_cut", subject: "db1" });
  const reasons = [{ text: "invalid", times: 4 }, { text: "slow", times: 2 }];
  assert.match(said(readLoss({ code: "sender_rejected", values: { reason: "slow" }, reasons }).notice), /invalid \(×4\); slow \(×2\)/);
  assert.equal(readLoss({ code: "input_failing", held: true }).dismissal, undefined);
});

test("codes: the remedy for a full disk is translated by its own code", () => {
  words.value = zh;
  const values = { nodes: "n1, n2", node: "n1", remedy: "English", remedy_code: "disk_needs_space", path: "/data", free: "3 MB" };
  assert.match(said({ text: "", code: "disk_full", values }), /^n1, n2 的磁盘.*\/data 所在磁盘仅剩 3 MB/);
});

test("codes: each error for a rejected document has a translation with the same placeholders", () => {
  for (const [code, english] of Object.entries(ofDocuments)) assert.deepEqual(names(refusalsZh[code] ?? ""), names(english), code);
  assert.deepEqual(Object.keys(refusalsZh).filter((code) => !(code in ofDocuments || code in refusals)), []);
});

test("codes: the translation of a save error is looked up by its code, and an error without a code stays in English", () => {
  const shown = (body: string, headers: Record<string, string> = {}) => said(readRefusal(new Response("", { status: 400, headers }), body));
  const problem = JSON.stringify({ detail: "new words", code: "invalid_host", values: { member: "hosts", host: "a,b" } });
  const coded = { "Content-Type": "application/problem+json", "X-Oklog-Refusal": "invalid_host" };
  assert.deepEqual([shown(problem, coded), shown("")], ["new words", "HTTP 400"]);
  words.value = zh;
  assert.match(shown(problem, coded), /^hosts：“a,b”不是有效的主机/);
  assert.equal(shown("new words\n", { "X-Oklog-Refusal": "page_needs_known_host" }), refusalsZh.page_needs_known_host);
  assert.match(shown('hosts: "a,b" is no host; expected names\n'), /is no host/);
});

test("codes: each reason for an empty result has a translation with the same placeholders", () => {
  const source = readFileSync(join(process.env.OKLOG_UI!, "../src/query/diagnosis/answer.cc"), "utf8");
  const english = [...source.matchAll(/^ {4}\{"(\w+)",\s+"(.+)"\},$/gm)].map(([, code, text]) => [code, names(text!)]);
  assert.deepEqual(Object.entries(reasonsZh).map(([code, text]) => [code, names(text)]), english);
});

test("codes: each warning about a query has a translation", () => {
  const source = readFileSync(join(process.env.OKLOG_UI!, "../src/query/diagnosis/warnings.cc"), "utf8");
  const codes = [...source.matchAll(/(?:^ {4}|push_back\()\{"(\w+)",/gm)].map(([, code]) => code);
  assert.deepEqual(Object.keys(warningsZh).sort(), codes.sort());
});

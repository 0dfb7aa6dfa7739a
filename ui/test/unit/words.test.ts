import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { lasting, bytes, rounded } from "../../src/words/quantities.ts";
import { readCoverage } from "../../src/node/record.ts";
import { loadTranslations, said } from "../../src/node/said.ts";
import { number, words } from "../../src/words/words.ts";
import { panelsZh } from "../../src/words/panels_zh.ts";
import { saidZh } from "../../src/words/said_zh.ts";
import { zh } from "../../src/words/zh.ts";

await loadTranslations();

const names = (text: string) => [...new Set(text.match(/\{\w+\}/g) ?? [])].sort();

function sources(): string[] {
  const src = join(process.env.OKLOG_UI!, "src");
  const files = readdirSync(src, { recursive: true, encoding: "utf8" }).filter((f) => /(?<!zh)\.tsx?$/.test(f));
  return files.map((f) => readFileSync(join(src, f), "utf8"));
}

// Returns the strings that are passed to t(), counted() or text().
function asked(): string[] {
  return sources().flatMap((code) => {
    const calls = code.matchAll(/\b(?:t|counted)\(([^()]*(?:\([^()]*\)[^()]*)*)|(?<![\w.])text\(("(?:[^"\\]|\\.)+")\)/g);
    return [...calls].flatMap((call) =>
      [...(call[1] ?? call[2]!).matchAll(/"((?:[^"\\]|\\.)+)"/g)].map((m) => JSON.parse(`"${m[1]}"`) as string),
    );
  });
}

test("words: each Chinese text is used", () => {
  const code = sources().join("\n");
  assert.deepEqual(Object.keys(zh).filter((english) => !code.includes(JSON.stringify(english))), []);
});

test("words: there is a Chinese text for each that the page says", () => {
  const all = asked();
  assert.ok(all.length > 100);
  assert.deepEqual([...new Set(all)].filter((text) => !(text in zh)), [], "add them to src/words/zh.ts");
});

test("words: the first screen needs none of the texts that are loaded with the panels", () => {
  const entries = ["main.tsx", "view/bars/plot.tsx", "view/changes/cards.tsx", "view/list/panel.tsx"];
  const files = new Set(entries.map((file) => join(process.env.OKLOG_UI!, "src", file)));
  for (const file of files) {
    const code = readFileSync(file, "utf8");
    for (const found of code.matchAll(/^import (?!type )[^;]*?"(\.[^"]*(?<!zh)\.tsx?)";/gm)) files.add(join(file, "..", found[1]!));
    const late = Object.keys(panelsZh).filter((english) => code.includes(JSON.stringify(english)));
    assert.deepEqual(late, [], `${file} uses them: move them to src/words/zh.ts`);
  }
  assert.ok(files.size > 100);
});

test("words: a translation has the names and numbers of its text", () => {
  for (const [english, text] of Object.entries(zh)) assert.deepEqual(names(text), names(english), english);
  for (const [english, text] of Object.entries(saidZh))
    for (const name of names(text)) assert.ok(names(english).includes(name), english);
});

test("words: a gap in a result is translated from its details, and keeps the facts that only its sentence has", (t) => {
  t.after(() => (words.value = {}));
  process.env.TZ = "Europe/Berlin";
  const at = (time: string) => Date.parse(`2026-12-21T${time}:00Z`);
  const node = { node: "N3", address: "10.0.0.3:7650", role: "ingester" };
  const { coded } = readCoverage({
    missing: ["down", "timed out", "newer"],
    missing_details: [{ kind: "node_down", ...node, down_since_ms: at("08:50"), from_ms: at("08:43") }, { kind: "node_failed", ...node }, { kind: "other" }],
  });
  const shown = () => [...coded!.values()].map(said);
  assert.deepEqual(shown(), ["down", "timed out", "newer"]);
  words.value = zh;
  assert.deepEqual(shown(), [
    "接收节点 N3（10.0.0.3:7650）：自 2026-12-21 09:50:00 起离线；可能缺少 2026-12-21 09:43:00 之后的日志",
    "接收节点 N3（10.0.0.3:7650）：未返回结果",
    "newer",
  ]);
});

test("words: quantities are formatted with three digits and a unit", () => {
  assert.deepEqual([0, 999, 1000, 43_550_000, 250e9].map(bytes), ["0 B", "999 B", "1 kB", "43.5 MB", "250 GB"]);
  assert.deepEqual([0, 999, 1000, 1234567].map(number), ["0", "999", "1,000", "1,234,567"]);
  assert.deepEqual([0, 0.25, 12_345, 2.4e6].map(rounded), ["0", "0.25", "12.3k", "2.4M"]);
  assert.deepEqual([5, 600, 7200, 864_000].map(lasting), ["5 s", "10 min", "2 h", "10 days"]);
});

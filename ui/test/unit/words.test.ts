import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { lasting, bytes, rounded } from "../../src/words/quantities.ts";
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

test("words: what a node says is known again by what stands around its names", () => {
  const dead = "N1 at 10.0.0.7:7650 is dead: start it again; only if its disk is gone for good, run `oklog forget N1`";
  assert.equal(said(dead), dead);
  words.value = zh;
  try {
    assert.equal(said(dead), "N1（10.0.0.7:7650）已离线：请重新启动；仅当其磁盘已彻底损坏时，才运行 `oklog forget N1`");
    assert.equal(said("N2: 2 members do not answer"), "N2：2 个节点未响应");
    assert.equal(said("something new"), "something new");
    assert.equal(said("store N1 at 10.0.0.7:7650: connect to 10.0.0.7:7650: Connection refused"), "存储节点 N1（10.0.0.7:7650）：10.0.0.7:7650 拒绝连接");
    process.env.TZ = "Europe/Berlin";
    assert.equal(said("dead since 2026-12-21T11:47:17Z"), "自 2026-12-21 12:47:17 起离线");
    const [at, range] = ["N3 at 10.0.0.3:7650", "between 08:43 and 08:55 may be missing"];
    const translation = "接收节点 N3（10.0.0.3:7650）：自 08:50 起离线；可能缺少它在 08:43 至 08:55 接收的日志";
    assert.equal(said(`ingester ${at} has been down since 08:50, so lines that it received ${range}`), translation);
    assert.equal(said(`ingester ${at}: dead since 08:50: what it took from 08:43 to 08:55 may be missing`), translation);
    assert.equal(said(`store ${at} was not queried`), "存储节点 N3（10.0.0.3:7650）：未被查询");
    assert.equal(said(`store ${at}: connect to N3: timed out after 5s`), "存储节点 N3（10.0.0.3:7650）：连接 N3 超时（5s）");
  } finally {
    words.value = {};
  }
});

test("words: quantities are formatted with three digits and a unit", () => {
  assert.deepEqual([0, 999, 1000, 43_550_000, 250e9].map(bytes), ["0 B", "999 B", "1 kB", "43.5 MB", "250 GB"]);
  assert.deepEqual([0, 999, 1000, 1234567].map(number), ["0", "999", "1,000", "1,234,567"]);
  assert.deepEqual([0, 0.25, 12_345, 2.4e6].map(rounded), ["0", "0.25", "12.3k", "2.4M"]);
  assert.deepEqual([5, 600, 7200, 864_000].map(lasting), ["5 s", "10 min", "2 h", "10 days"]);
});

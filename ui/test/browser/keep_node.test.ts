// Tests retention by topic on a real node.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";
const button = (w: Watched, name: string) => w.page.getByRole("button", { name, exact: true });

test("retention at a node: shortening the retention period shows the space saved, takes effect after an hour, and can be undone", { skip }, async (t) => {
  const node = await Oklog.start(program!, undefined, ["-ingest.segment-flush-age", "100ms", "-store.segment-target-age", "100ms"]);
  t.after(() => node.stop());
  const browser = await launch();
  t.after(() => browser.close());
  const oklog = (verb: string, ...args: string[]) => execFileSync(program!, [verb, "-store", node.api, ...args], { encoding: "utf8" });
  await node.forward("debug a line that nobody needs tomorrow\n".repeat(1000));
  for (let n = 0; !oklog("keep").includes("debug"); n++) assert.ok(n < 500, "the store has the lines");

  const w = await Watched.open(browser, node.page);
  await w.page.locator("#members").click();
  await button(w, "Retention by topic").click();
  await w.text("dialog", /Topics without a rule: 7d on disk/);
  await button(w, "debug").click();
  await w.page.getByLabel("On disk").fill("soon");
  await w.text("dialog .preview .error", /soon/);
  assert.equal(await button(w, "Save").isDisabled(), true);
  await w.page.getByLabel("On disk").fill("1d");
  await w.text("dialog .preview", /Disk space, including replicas and the trash: .+ → .+The shorter period takes effect in 60 min/);
  await w.screenshot("keep-form");
  await button(w, "Save").click();
  await w.text("dialog tbody tr", /^debug7d on diskchanges to 1d on disk in (59|60) minUndo/);
  await w.screenshot("keep");
  assert.match(oklog("status"), /oklog retention debug -remove/);

  await button(w, "Undo").click();
  await button(w, "Save").click();
  await w.text("dialog tbody tr", /^debug7d on disk\d/);
  assert.doesNotMatch(oklog("status"), /oklog retention debug/);
  await w.close(/status of 400/);
});

test("drop rules at a node: a drop rule for a log pattern can be created in the Chinese UI on a phone", { skip }, async (t) => {
  const node = await Oklog.start(program!);
  t.after(() => node.stop());
  const browser = await launch();
  t.after(() => browser.close());
  const lines = "web probe 1 is healthy\nweb probe 2 is healthy\nweb sold some tea\n";
  await node.forward(lines);
  const w = await Watched.open(browser, node.page + "?q=&tab=patterns&topic=web", { locale: "zh-CN", viewport: { width: 390, height: 800 } });
  await w.page.getByRole("button", { name: /^丢弃 probe/ }).click();
  await w.text("dialog .preview", /3 行中会丢弃 2 行/);
  await button(w, "保存").click();
  await w.text("dialog form tbody tr", /-topic web -search _pattern=/);
  await w.screenshot("drop-phone");
  await node.forward(lines);
  await w.page.reload();
  await w.text("#notices", /丢弃规则 pattern-\S+ 自 .+ 起生效/);
  assert.equal(execFileSync(program!, ["query", "-store", node.api, "-c"], { encoding: "utf8", stdio: "pipe" }), "4\n");
  await w.close();
});

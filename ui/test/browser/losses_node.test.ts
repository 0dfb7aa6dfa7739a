// Tests the list of losses on real nodes.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";

// Returns a saved loss log with one entry for each sender.
function lossLog(...senders: string[]): Record<string, string> {
  const [from, to] = [700_000, 600_000].map((ago) => new Date(Date.now() - ago).toISOString());
  const losses = senders.map((sender) => ({
    code: "labels_cut", subject: sender, id: 1, lines: 4, times: 2, from, to, began: from, last: to,
    values: { sender, input: "Loki", labels: "pod" },
  }));
  return { "losses.json": JSON.stringify({ losses }) };
}

test("losses: a loss on two nodes is listed once with its time range, and can be dismissed", { skip }, async (t) => {
  const cellar = await Oklog.start(program!, undefined, ["-name", "cellar"], lossLog("web1"));
  t.after(() => cellar.kill());
  const attic = await Oklog.start(program!, cellar, ["-name", "attic"], lossLog("web1", "web2"));
  t.after(() => attic.kill());
  const browser = await launch();
  t.after(() => browser.close());
  const w = await Watched.open(browser, cellar.page);
  await w.text("#members", /^OK2 nodes/);
  await w.page.locator("#members").click();
  await w.text("#losses", /Lines from web1 .*Ended · [\d :-]+ – [\d :-]+ · attic, cellar · labels_cut/);
  assert.equal((await w.text(".health", /web2/)).match(/from web1/g)!.length, 1);
  await w.screenshot("losses");
  await w.page.locator("#losses tr", { hasText: "web1" }).getByRole("button", { name: "Dismiss" }).click();
  await w.text("#losses", /^(?!.*web1).*web2/);
  await w.close();
});

test("losses: dismissing requires an admin token, in the Chinese UI on a phone", { skip }, async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "oklog-ui-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const access = join(dir, "access");
  writeFileSync(access, "everyone read * open\n", { mode: 0o600 });
  const token = execFileSync(program!, ["token", "ops", "-may", "admin", "-add", access], { encoding: "utf8" }).trim();
  const node = await Oklog.start(program!, undefined, ["-access", access], lossLog("web1"));
  t.after(() => node.kill());
  const browser = await launch();
  t.after(() => browser.close());
  const w = await Watched.open(browser, node.page, { locale: "zh-CN", viewport: { width: 390, height: 800 } });
  await w.page.locator("#members").click();
  await w.text("#losses", /来自 web1.*已结束/);
  await w.page.getByRole("button", { name: "关闭全部提示" }).click();
  await w.page.locator("#admin").fill(token);
  await w.screenshot("losses-phone");
  await w.page.getByRole("button", { name: "确认" }).click();
  await w.page.locator("#losses").waitFor({ state: "detached" });
  await w.close(/status of 40[13]/);
});

// Tests the Services tab, the rows and the sidebar with the pods of 300 services on a real node.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";
const odd = 'tea, "green" <b>';

let node: Oklog;
let browser: Browser;
const open = (query: string, height = 768) => Watched.open(browser, `${node.page}?${query}`, { viewport: { width: 1366, height } });

before(async () => {
  if (skip) return;
  [node, browser] = await Promise.all([Oklog.start(program!), launch()]);
  const stream = (service: string, n: number, levels: string[]) => ({
    stream: { service, namespace: `team-${n % 3}`, pod: `pod-${n}-k2xq7`, host: `node-${n % 5}` },
    values: levels.map((level, i) => {
      const others = Array.from({ length: 20 }, (_, k) => `a${k}=${i % 2}`).join(" ");
      return [`${Date.now() - 60_000 * (i + 1)}000000`, `level=${level} ${others} path=/${i} status=20${i % 2}`];
    }),
  });
  const streams = Array.from({ length: 298 }, (_, n) => stream(`service-${n}`, n, ["info", "debug", "trace", "warn", "info"]));
  streams.push(stream("mail", 298, ["error", "info", ""]), stream(odd, 299, ["error", "fatal"]));
  const sent = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ streams }) };
  assert.ok((await fetch(`http://${node.api}/loki/api/v1/push`, sent)).ok);
});
after(() => (skip ? undefined : Promise.all([browser.close(), node.stop()])));

test("services: 300 services with four levels each need three requests, and the smallest comes first if it has the most errors", { skip }, async () => {
  const w = await open("tab=services");
  await w.text(".tab .summary", /^300 services$/);
  const rows = await w.page.locator("#services tbody tr").evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent).join("|")));
  assert.deepEqual(rows.slice(0, 2), [`${odd}||2||2|`, "mail||3||1|"]);
  assert.equal(rows.filter((row) => row.endsWith("||5||0|")).length, 298);
  assert.equal(await w.page.evaluate(() => performance.getEntriesByType("resource").filter((r) => /histogram.*service/.test(r.name)).length), 3);
  await w.page.locator("#q").press("ArrowDown");
  await w.page.keyboard.press("Enter");
  await w.text("#count", /^2 lines$/);
  await w.text("#list", /pod-299/);
  await w.close();
});

test("rows: a line from Kubernetes shows its pod instead of its host", { skip }, async () => {
  const w = await open("typed=level%3Derror");
  await w.text("#list", /mailpod-298-k2xq7/);
  assert.doesNotMatch(await w.page.locator("#list").innerText(), /node-/);
  await w.close();
});

for (const height of [768, 1000, 1400]) {
  test(`side: the fields fill a window that is ${height} px high, beginning with the common ones`, { skip }, async () => {
    const w = await open("", height);
    await w.text("#side", /^serviceservice-.*level.*namespace.*pod.*status.*path.*a0/);
    const { y, height: own } = (await w.page.locator("#side > :last-child").boundingBox())!;
    assert.ok(y + own > height - 75 && y + own <= height, `the sidebar ends at ${y + own} px`);
    await w.close();
  });
}

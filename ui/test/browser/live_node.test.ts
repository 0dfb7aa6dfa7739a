// Tests late lines in Live, and a browser whose language is not a valid tag, against a real node.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { push } from "./irregular.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = { skip: program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program" };

let node: Oklog;
let browser: Browser;

const send = (line: string, minutesLate: number) => push(node, { service: "depot" }, [[Date.now() - minutesLate * 60_000, line]]);

before(async () => {
  if (!program) return;
  [node, browser] = await Promise.all([Oklog.start(program), launch()]);
  await send("the first line", 30);
});
after(() => program && Promise.all([browser.close(), node.stop()]));

test("live: a message reports late lines that were left out, and starting Live again loads them", options, async () => {
  const w = await Watched.open(browser, `${node.page}?q=&live=true`);
  await w.text("#state", /^live$/);
  await send("slightly late", 2);
  await w.text("#list", /slightly late/);
  assert.equal(await w.page.locator("#notices .notice").count(), 0);
  await send("very late", 15);
  await w.text("#notices", /^Live has left out lines that arrived more than ten minutes late/);
  assert.doesNotMatch(await w.page.locator("#banner").innerText(), /Partial|more message/);
  await w.page.locator("#live").click();
  await w.text("#list", /the first line.*very late.*slightly late/);
  assert.equal(await w.page.locator("#notices .notice").count(), 0);
  await w.close();
});

test("language: the chart and the side panel load if the browser's language is C", options, async () => {
  const w = await Watched.open(browser, node.page);
  await w.page.addInitScript(() => Object.defineProperties(navigator, { language: { value: "C" }, languages: { value: ["C"] } }));
  await w.page.reload();
  await w.page.locator("#bars canvas").first().waitFor();
  await w.page.locator(".row .time").first().click();
  await w.text("#line .whole", /the first line/);
  await w.close();
});

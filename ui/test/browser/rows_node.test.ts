// Tests services, exceptions, request tracing and value selection, on a real node that receives lines through the
// Loki API.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = { timeout: 90_000, skip: program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program" };

const id = "4bf92f3577b34da6a3ce929d0e0e4736";
const frames = "\n\tat org.apache.Chain.next(Chain.java:1)".repeat(500);
const trace = `shop.DaoException: no tier${frames}\nCaused by: java.sql.SQLException: the pool is empty`;
const completed = { msg: "request completed", path: "/api/cart/quote", status: 502, duration_ms: 2031, agent: "x".repeat(150), trace_id: id };
const levels = ["trace", "debug", "info", "warn", "error", "fatal"];
const lines: [app: string, ms: number, line: string][] = [
  ["old", 0, 'level=info customer="Rare, Inc*"'],
  ...Array.from({ length: 1200 }, (_, i): [string, number, string] => [`s${i % 100}`, 1 + i, `level=${levels[i % 6]} customer=c${i % 50}`]),
  ["checkout", 2000, `ERROR 1 --- [exec-2] s.Quote : Request failed trace_id=${id}\n${trace}`],
  ["api", 2250, JSON.stringify(completed)],
  ["mail", 2300, JSON.stringify({ level: "error", msg: "not sent", stack: trace })],
  ["dump", 2400, JSON.stringify(Object.fromEntries(Array.from({ length: 1500 }, (_, i) => [`a${i}`, i])))],
];

let browser: Browser;
let node: Oklog;

before(async () => {
  if (!program) return;
  [browser, node] = await Promise.all([launch(), Oklog.start(program)]);
  const start = Date.now() - 60_000;
  const streams = lines.map(([app, ms, line]) => ({ stream: { app, host: `${app}-6d5f8b7c9-k2xq7` }, values: [[`${start + ms}000000`, line]] }));
  const headers = { "Content-Type": "application/json" };
  assert.ok((await fetch(`http://${node.api}/loki/api/v1/push`, { method: "POST", headers, body: JSON.stringify({ streams }) })).ok);
});
after(async () => {
  await browser?.close();
  await node?.stop();
});

const open = (query = "", width = 1366) => Watched.open(browser, node.page + query, { viewport: { width, height: 768 } });
const value = (w: Watched, what: string) => w.page.getByRole("button", { name: `Only ${what}`, exact: true });
const texts = (w: Watched, selector: string) => w.page.locator(selector).allTextContents();

// Returns true if the end of `text` is drawn inside the last element that matches `selector`.
function isInSight(w: Watched, selector: string, text: string): Promise<boolean> {
  return w.page.locator(selector).last().evaluate((box, wanted) => {
    const nodes = document.createTreeWalker(box, NodeFilter.SHOW_TEXT);
    while (nodes.nextNode() && !nodes.currentNode.textContent!.includes(wanted));
    const range = document.createRange();
    const end = nodes.currentNode.textContent!.indexOf(wanted) + wanted.length;
    range.setStart(nodes.currentNode, end - 1);
    range.setEnd(nodes.currentNode, end);
    const [inner, outer] = [range.getBoundingClientRect(), box.getBoundingClientRect()];
    return inner.right <= outer.right + 1 && inner.bottom <= outer.bottom + 1;
  }, text);
}

test("side: the sidebar lists services first, stays compact with 100 services, and allows several values to be selected", options, async () => {
  const w = await open();
  await w.text("#side", /^services\d.*level.*trace/);
  assert.ok(await w.page.locator("#side").evaluate((e) => e.scrollHeight <= e.clientHeight), "the sidebar needs no scrolling");
  assert.equal(await w.page.locator(".row :is(button, a, input, summary):visible").count(), 0);
  await w.screenshot("services");
  for (const [level, count, box] of [["warn", 200, "level=warn"], ["error", 402, "level=warn,error"], ["warn", 202, "level=error"]] as const) {
    await value(w, `level=${level}`).click();
    await w.text("#count", new RegExp(`^${count} lines$`));
    assert.equal(await w.page.locator("#q").inputValue(), box);
    await w.text("#side", /debug200/);
  }
  assert.deepEqual(await texts(w, '#side .value:has([aria-pressed="true"])'), ["error202"]);
  await w.page.goto(`${node.page}?where=service_name%3Dapi`);
  await w.page.getByLabel("Find a field or value").fill("CHECKO");
  await value(w, "service_name=checkout").click();
  await w.text("#count", /^2 lines$/);
  await w.text(".chips", /^service_name=api,checkout$/);
  await w.close();
});

test("side: the sidebar's search finds fields even if one line has very many, and finds values that occur only in older lines", options, async () => {
  const w = await open();
  const find = w.page.getByLabel("Find a field or value");
  await find.fill("custom");
  await w.text("#side summary", /^customer/);
  await find.fill("old-6d");
  await value(w, "host=old-6d5f8b7c9-k2xq7").waitFor();
  await find.fill('no "such (');
  await w.text("#side", /^No field or value was found\.$/);
  await find.fill("rare");
  await value(w, "customer=Rare, Inc*").click();
  await w.text("#count", /^1 line$/);
  await find.fill("c49");
  await value(w, "customer=c49").click();
  await w.text("#count", /^25 lines$/);
  await w.ask("custmer=c1");
  await w.text(".notice", /similar name exists: customer/);
  // On a busy machine, the search of older logs pauses and offers a button to continue.
  while (await w.text("#further", /^$|older logs$/)) await w.page.locator("#further button").click();
  await w.page.getByRole("button", { name: "Search for customer=c1" }).click();
  await w.text("#count", /^24 lines$/);
  await w.close();
});

test("rows: when the user follows one request, each row shows its service and the time elapsed since the request's first line", options, async () => {
  for (const width of [1366, 390]) {
    const w = await open(`?q=${id}`, width);
    await w.text(".row .elapsed", /./);
    assert.deepEqual(await texts(w, ".row :is(.elapsed, .topic)"), ["+0 s", "checkout", "+250 ms", "api"]);
    assert.match((await w.lines())[0]!, /^Request failed/);
    assert.ok(await isInSight(w, ".row .line", "path=/api/cart/quote status=502 duration_ms=2031"));
    assert.ok(await isInSight(w, ".row .host", "k2xq7"));
    await w.close();
  }
});

test("rows: a trace from OTLP, from GELF or in a wrapped JSON line is shown with its line breaks", options, async () => {
  const own = await Oklog.start(program!);
  try {
    const text = `System.Exception: no card${"\r\n   at Shop.Cart.<Pay>d__1.MoveNext()".repeat(9)}`;
    const attributes = [{ key: "exception.stacktrace", value: { stringValue: text } }];
    const wrapped = JSON.stringify({ log: JSON.stringify({ msg: "not paid", error: { stack_trace: text } }) });
    const logRecords = [{ body: { stringValue: "not paid" }, attributes }, { body: { stringValue: wrapped } }];
    const pushes = {
      "v1/logs": { resourceLogs: [{ scopeLogs: [{ logRecords }] }] },
      gelf: { version: "1.1", host: "web1", short_message: "not paid", full_message: text },
    };
    for (const [path, body] of Object.entries(pushes)) {
      const headers = { "Content-Type": "application/json" };
      assert.ok((await fetch(`http://${own.api}/${path}`, { method: "POST", headers, body: JSON.stringify(body) })).ok);
    }
    const w = await Watched.open(browser, own.page, { viewport: { width: 1366, height: 768 } });
    await w.text("#count", /^3 lines$/);
    for (const row of await w.page.locator(".row").all()) {
      await row.locator(".time").click();
      await w.text(".whole summary", /^7 more frames/);
      assert.match(await w.page.locator(".whole").first().innerText(), /^System\.Exception: no card\n( {3}at Shop\.Cart\.<Pay>\S+\n+){2}7 more frames/);
      await w.screenshot("field-trace");
      await row.locator(".time").click();
    }
    await w.close();
  } finally {
    await own.stop();
  }
});

test("rows: a row shows an exception and its cause, and collapses stack frames, including those in a field", options, async () => {
  const w = await open("?q=pool");
  await w.text("#count", /^2 lines$/);
  for (const row of await w.page.locator(".row").all()) {
    assert.deepEqual(await row.locator(".thrown").allTextContents(), ["DaoException: no tier", "caused by SQLException: the pool is empty"]);
    assert.doesNotMatch(await row.innerText(), /Chain/);
    await row.locator(".time").click();
    await w.text(".whole", /Caused by/);
    assert.match(await w.page.locator(".whole").first().innerText(), /no tier\n(\tat .*\n+){2}498 more frames · org\.apache\nCaused by/);
    assert.match((await w.page.locator(".fields tr").first().textContent())!, /^topicdefault\+/, "values come before buttons");
    await w.screenshot("frames");
    await w.page.getByText("498 more frames").click();
    assert.equal((await w.page.locator(".whole").first().innerText()).split("\n\tat ").length, 501);
    await row.locator(".time").click();
  }
  await w.page.keyboard.press("w");
  await w.text(".line summary", /^498 more frames/);
  await w.close();
});

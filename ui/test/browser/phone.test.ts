// Tests the search page and dashboards on a phone that is held upright or sideways.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, ndjson, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const [from, to] = ["2026-11-21T03:00:00.000Z", "2026-11-21T04:00:00.000Z"];
const phone = (width: number, height: number) => ({ viewport: { width, height }, hasTouch: true, isMobile: true });
const service = "ts-preserve-other-service";
const message = "The payment for order 81723 was declined by the bank";
const ulid = "01JD0000000000000000000000";

function serveIncident(): void {
  const fields = { level: "error", service_name: service };
  mock.query = (_p, res) => {
    res.setHeader("X-Oklog-From", from).setHeader("X-Oklog-To", to);
    ok(res).end(ndjson({ ulid, line: message, fields }));
  };
  const counts = Array.from({ length: 60 }, (_, minute) => (minute === 30 ? 1 : 0));
  mock.histogram = (_p, res) => json(res, { from_ms: Date.parse(from), width_ms: 60_000, total: 1, counts });
  mock.patterns = (_p, res) => json(res, { patterns: [{ id: "a1", pattern: "order <*> failed", lines: 1, first: from, last: from }], distinct: 1 });
  mock.documents.running = [{ kind: "alert", name: "errors", state: "running", alerts: [{ by: service, state: "firing", since: from, count: 4 }] }];
}

for (const [width, height, listPx] of [[390, 664, 300], [844, 390, 190], [667, 375, 140]] as const) {
  test(`phone: a screen of ${width} by ${height} shows the chips, the time range and ${listPx} px of lines`, async () => {
    serveIncident();
    const w = await Watched.open(browser, `${home}?q=&where=level%3Derror&where=service_name%3D${service}&${new URLSearchParams({ from, to }).toString()}`, phone(width, height));
    await w.text("#list", /declined/);
    await w.text("#firing", /errors/);
    await w.text("#fold", /^04:00–05:00 ▾11-21 UTC\+1$/);
    await w.screenshot(`phone-${width}`);
    const isWhole = (e: Element) => {
      const { right, top, height } = e.getBoundingClientRect();
      return e.scrollWidth <= e.clientWidth && e.contains(document.elementFromPoint(right - 2, top + height / 2));
    };
    for (const part of await w.page.locator(".chip summary, #fold").all()) assert.ok(await part.evaluate(isWhole), (await part.textContent())!);
    const list = (await w.page.locator("#list").boundingBox())!;
    assert.ok(list.height >= listPx && list.y + list.height <= height + 1, JSON.stringify(list));
    assert.equal(await w.page.evaluate(() => document.documentElement.scrollWidth), width);
    await w.close();
  });
}

test("phone: a line, bar or pattern on a dashboard is readable and leads to its search", async () => {
  serveIncident();
  const panels = ["bars", "list", "patterns"].map((kind) => ({ kind, query: `?q=order&from=${from}&to=${to}` }));
  mock.documents.put("board", "shop", { title: "Shop", panels });
  const w = await Watched.open(browser, home + "?board=shop", phone(390, 844));
  await w.text(".few-lines", new RegExp(`error ${service} ${message}`));
  assert.ok(await w.page.locator(".brief").evaluate((e) => e.scrollHeight <= e.clientHeight && e.scrollWidth <= e.clientWidth));
  const targets = [
    [".few-lines a", { line: ulid, from }],
    [".pointer", { from: "2026-11-21T03:30:00.000Z", to: "2026-11-21T03:30:59.999Z" }],
    [".shape a", { where: "_pattern=a1", tab: null }],
  ] as const;
  for (const [selector, expected] of targets) {
    await w.page.locator(".tile").locator(selector).tap(selector === ".pointer" ? { position: { x: 100, y: 40 } } : {});
    await w.text("#list", /declined/);
    const link = new URL(w.page.url()).searchParams;
    for (const [name, value] of Object.entries({ q: "order", ...expected })) assert.equal(link.get(name), value, `${name} after a tap on ${selector}`);
    await w.page.goBack();
  }
  await w.close();
});

// Tests how much of the window the lines get, the banner above them, and the look of the search bar and histogram.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { BrowserContextOptions } from "playwright-core";
import { json, ndjson, ok, type Line } from "../mock.ts";
import { see, Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const [from, to] = ["2026-11-21T03:00:00Z", "2026-11-21T04:00:00Z"];
const laptop = { viewport: { width: 1366, height: 768 } };
const phone = (height: number): BrowserContextOptions => ({ viewport: { width: 390, height }, hasTouch: true, isMobile: true });
const activeRule = `the drop rule health has been dropping lines since ${from}: -topic web`;
const down = (name: string) => `node ${name} is down. If its disk is permanently lost, run \`oklog forget ${name}\``;

function respond(summary: object = {}, lines: Line[] = Array.from({ length: 60 }, (_, i) => ({ line: `tea ${i}` }))): void {
  const last = { coverage: "full", missing: [], ...summary };
  mock.query = (_p, res) => {
    res.setHeader("X-Oklog-From", from).setHeader("X-Oklog-To", to);
    ok(res, last.coverage).end(lines.map(ndjson).join("") + JSON.stringify(last) + "\n");
  };
}

// Makes the histogram a single bar with this number of lines for each level. The key "none" counts lines without one.
function count({ none = 0, ...levels }: Record<string, number>): void {
  const total = Object.values(levels).reduce((a, b) => a + b, none);
  const by = { name: "level", values: Object.fromEntries(Object.entries(levels).map(([level, n]) => [level, [n]])), none: [none] };
  mock.histogram = (_p, res) => json(res, { from_ms: Date.parse(from), width_ms: 3_600_000, total, counts: [total], by });
}

function warn(...attention: string[]): void {
  mock.status = { members: { alive: 1 }, store: { consuming: true }, attention };
}

function fire(...hosts: string[]): void {
  mock.documents.running = [{ kind: "alert", name: "oom", state: "running", alerts: hosts.map((by, i) => ({ by, state: "firing", since: i ? to : from, count: 4 })) }];
}

// Creates three findings, a cluster problem, a firing alert and a drop rule.
function incident(summary: object = {}, lines?: Line[]): void {
  respond({ given_up_details: [{ kind: "drop_rule" }], given_up: [activeRule], ...summary }, lines);
  count({ error: 10, info: 50 });
  warn(down("n3"));
  fire("web1");
  const finding = { kind: "new", level: "error", since: from, lines: 58, usual_lines: 0, counts: [0, 58], summary: "no tea", show: { search: "tea", from, to } };
  const findings = ["api", "db", "pay"].map((service) => ({ ...finding, service }));
  mock.changes = (_p, res) => json(res, { findings, history: "enough", coverage: "full", usual_from: from, usual_to: to });
}

// The UI polls the status and the alerts at once when its tab becomes visible.
async function poll(w: Watched): Promise<void> {
  await see(w.page, "hidden");
  await see(w.page, "visible");
}

async function search(w: Watched, text: string): Promise<void> {
  await w.ask(text);
  await mock.receives("q", text);
  await w.text("#state", /^$/);
}

const height = (w: Watched, selector: string) => w.page.locator(selector).evaluate((e) => e.getBoundingClientRect().height);
const banner = async (w: Watched) => (await w.page.locator("#banner .messages").innerText()).trim();

const actions: Record<string, (w: Watched) => Promise<void>> = {
  "a search": (w) => search(w, "tea"),
  "a click on a card": (w) => w.page.locator("#changes li button").first().click(),
  "scrolling": async (w) => {
    await w.page.locator("#list").hover();
    await w.page.mouse.wheel(0, -200);
  },
};
for (const [name, act] of Object.entries(actions)) {
  test(`layout: after ${name}, the lines get 60% of a laptop's screen despite four messages and a comparison`, async () => {
    incident({ coverage: "partial" });
    const w = await Watched.open(browser, home + "?q=&compare=1h", laptop);
    await w.text("#changes li", /api/);
    await act(w);
    await w.page.locator("#changes.folded").waitFor();
    await w.text("#expand", /^3 more messages/);
    assert.ok((await height(w, "#banner")) < 32);
    assert.ok((await height(w, "#list")) >= 0.6 * 768, `${await height(w, "#list")} px`);
    await w.close();
  });
}

for (const px of [844, 664]) {
  test(`layout: a phone that is ${px} px high shows the navigation and five lines, even if they are exceptions`, async () => {
    mock.padsRows = false;
    const line = `Request failed\njava.lang.IllegalStateException: ${"no cups ".repeat(20)}\n\tat a.B.c(B.java:1)\nCaused by: java.io.IOException: ${"no water ".repeat(20)}`;
    const assertFive = async () => {
      await w.text("#expand", /^\+2/);
      await w.page.waitForFunction(() => {
        const [list, ...rows] = [...document.querySelectorAll("#list, .row")].map((e) => e.getBoundingClientRect());
        return rows.filter((row) => row.top > list!.top - 1 && row.bottom < list!.bottom + 1).length >= 5;
      });
      for (const id of ["#members", "#boards", "#standing", '[aria-label="Manage"]', "#settings"]) assert.ok(await w.page.locator(id).isVisible(), id);
      assert.equal(await w.page.evaluate(() => document.documentElement.scrollWidth), 390, "the page's width");
    };
    incident();
    const w = await Watched.open(browser, home, phone(px));
    await w.text("#changes li", /api/);
    await assertFive();
    respond({ given_up_details: [{ kind: "drop_rule" }], given_up: [activeRule] }, Array.from({ length: 20 }, () => ({ line })));
    await w.page.locator("#changes li button").first().tap();
    await w.text("#list", /IOException/);
    await w.text("#state", /^$/);
    await assertFive();
    await w.close();
  });
}

for (const width of [390, 320]) {
  test(`layout: “Search further back” does not cover the first line on a phone that is ${width} px wide`, async () => {
    respond({}, [{ line: "tea" }]);
    const w = await Watched.open(browser, `${home}?q=&from=${from}&to=${to}`, { ...phone(844), viewport: { width, height: 844 } });
    await w.text(".edge.top", /Search further back/);
    const [button, row] = await Promise.all([".edge.top button", ".row"].map((s) => w.page.locator(s).boundingBox()));
    assert.ok(button!.y + button!.height <= row!.y && button!.x + button!.width <= width, JSON.stringify([button, row]));
    await w.close();
  });
}

test("banner: messages share one line, stay dismissed across searches, and are available on request", async () => {
  incident();
  const w = await Watched.open(browser, home, laptop);
  await w.text("#expand", /^2 more messages/);
  assert.match(await banner(w), /^oom · web1 firing[^\n]*$/);
  await w.page.locator("#expand").click();
  assert.match(await banner(w), /^(?=.*oom)(?=.*n3 is down)(?=.*Drop rules)/s);
  await w.page.getByRole("button", { name: "Dismiss" }).click();
  await search(w, "tea");
  assert.equal(await height(w, "#banner"), 0);
  await w.page.getByRole("button", { name: "Show all messages" }).click();
  assert.match(await banner(w), /^(?=.*oom)(?=.*n3 is down)(?=.*Drop rules)/s);
  await w.close();
});

test("banner: a partial result is shown first and cannot be dismissed", async () => {
  incident({ coverage: "partial" });
  const w = await Watched.open(browser, home, laptop);
  await w.text("#expand", /^3 more messages/);
  await w.page.locator("#expand").click();
  await w.page.locator("#dismiss").click();
  assert.match(await banner(w), /^Partial result[^\n]*$/);
  assert.equal(await w.page.locator("#banner > button").count(), 0);
  await w.close();
});

test("banner: a new or recurring problem is shown after a dismissal, but a changed count is not", async () => {
  respond();
  warn("3 of 6 partitions are under-replicated");
  const w = await Watched.open(browser, home, laptop);
  const change = async (selector: string, expected: RegExp) => {
    await poll(w);
    await w.text(selector, expected);
    return banner(w);
  };
  const dismiss = () => w.page.locator("#dismiss").click();
  await dismiss();
  warn("1 of 6 partitions are under-replicated");
  assert.equal(await change("#cluster", /^1 of 6/), "");
  warn("1 of 6 partitions are under-replicated", down("n3"));
  assert.match(await change("#cluster", /and 1 more/), /^Node n3 is down/);
  await dismiss();
  warn(down("n4"));
  assert.match(await change("#cluster", /n4/), /^Node n4 is down/);
  await dismiss();
  warn(down("n3"));
  assert.match(await change("#cluster", /n3/), /^Node n3 is down/);
  fire("web1");
  await change("#firing", /web1/);
  await dismiss();
  fire("web1", "web2");
  assert.match(await change("#firing", /web2/), /^oom · web2/);
  await w.close();
});

test("banner: a failed search is reported above lasting problems, and again after it was dismissed", async () => {
  incident();
  mock.query = (_p, res) => void res.writeHead(400).end("`soon` is unknown\n");
  const w = await Watched.open(browser, home, laptop);
  await w.text("#expand", /^2 more messages/);
  await w.page.locator("#dismiss").click();
  await w.ask("tea");
  await w.page.locator(".notice.error").waitFor();
  assert.equal(await banner(w), "The search failed: soon is unknown (HTTP 400)");
  await w.close(/status of 400/);
});

test("banner: a drop rule that was removed after two seconds gets a banner only if nothing was found", async () => {
  const until = (end: string) => {
    const [first, last] = ["2026-11-21T03:10:00.000Z", `2026-11-21T03:${end}.000Z`];
    const given_up_details = [{ kind: "drop_rule", from_ms: Date.parse(first), to_ms: Date.parse(last) }];
    return { given_up: [`the drop rule oops dropped lines from ${first} to ${last}: -topic web`], given_up_details };
  };
  respond(until("10:02"));
  const w = await Watched.open(browser, home, laptop);
  await w.page.locator("#messages").waitFor();
  assert.equal(await banner(w), "");
  respond(until("10:02"), []);
  await search(w, "nothing");
  assert.match(await banner(w), /^Drop rules/);
  respond(until("40:00"));
  await search(w, "tea");
  assert.match(await banner(w), /^Drop rules/);
  await w.close();
});

test("look: health messages never show backticks", async () => {
  const peers = [{ from: "web1", error: "run `oklog token`", error_s: 1 }];
  const disks = [{ path: "/", total: 9, free: 1, problem: "run `df`" }];
  const status = { store: {}, attention: [down("n3")], disks, inputs: [{ name: "loki", refused: 1, peers }] };
  mock.status = { ...status, nodes: [{ name: "n1", state: "alive", status }, { name: "n3", state: "dead", error: "run `ping`" }] };
  const w = await Watched.open(browser, home, laptop);
  await w.page.locator("#cluster button").click();
  await w.text("dialog .inputs", /oklog token/);
  assert.deepEqual(await w.page.locator("dialog code").allTextContents(), ["oklog forget n3", "df", "ping", "oklog token"]);
  assert.doesNotMatch(await w.page.locator("body").innerHTML(), /`/);
  await w.close();
});

test("look: every level in the legend filters the lines, and the error strip appears only if it adds information", async () => {
  respond();
  count({ error: 1, warn: 2, none: 57 });
  const w = await Watched.open(browser, home, laptop);
  await w.text(".error-strip", /^errorsmax 1$/);
  const looks = await w.page.locator(".legend button").evaluateAll((all) => all.map((e) => getComputedStyle(e)).map((s) => `${s.borderColor} ${s.backgroundColor}`));
  assert.deepEqual(looks, Array(3).fill("rgba(0, 0, 0, 0) rgba(0, 0, 0, 0)"));
  for (const [name, lines, address] of [["error 1", { error: 60 }, /level%3Derror/], ["warn 2", { warn: 60 }, /level%3Dwarn/], ["no level 57", { none: 60 }, /%21level|-level/]] as const) {
    await w.page.locator(".error-strip").waitFor();
    count(lines);
    await w.page.getByRole("button", { name }).click();
    await w.page.waitForURL(address);
    await w.text(".legend .one-of", /^[a-z ]+ 60$/);
    assert.equal(await w.page.locator(".error-strip").count(), 0, name);
    count({ error: 1, warn: 2, none: 57 });
    await w.page.goBack();
  }
  await w.close();
});

test("look: the focus ring surrounds the whole search box, and “Zoom out” keeps its distance from the legend", async () => {
  respond();
  count({ error: 60 });
  const w = await Watched.open(browser, `${home}?q=&from=${from}&to=${to}`, laptop);
  await w.text(".legend", /error 60/);
  await w.page.locator("#q").focus();
  const ring = (selector: string) => w.page.locator(selector).evaluate((e) => getComputedStyle(e).outlineStyle);
  assert.deepEqual([await ring("#q"), await ring(".joined.words")], ["none", "solid"]);
  const [level, out] = await Promise.all([".legend button", "#bars .out"].map((s) => w.page.locator(s).boundingBox()));
  assert.ok(out!.x - level!.x - level!.width >= 8);
  await w.close();
});

test("time: the time zone is shown, and the presets include 3 and 6 hours", async () => {
  respond();
  const w = await Watched.open(browser, home + "?q=&window=3h", laptop);
  await mock.receives("from", "3h");
  await w.text("#search > .zone", /^UTC\+1$/);
  await w.page.locator("#range").selectOption({ label: "last 6 hours" });
  await w.page.locator("#query").click();
  await mock.receives("from", "6h");
  await w.page.locator("#settings").click();
  for (const [zone, shown] of [["UTC", /^UTC$/], ["America/St_Johns", /^UTC-3:30$/], ["Pacific/Honolulu", /^UTC-10$/]] as const) {
    await w.page.getByLabel("Time zone").selectOption(zone);
    await w.text("#search > .zone", shown);
  }
  await w.page.setViewportSize({ width: 390, height: 844 });
  assert.match(await w.page.locator("#fold").innerText(), /^6 h ▾\nUTC-10$/);
  await w.close();
});

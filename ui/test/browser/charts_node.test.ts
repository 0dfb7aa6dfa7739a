// Tests charts on a real node: counts by field, version markers, the slowest lines, and an alert on a percentile.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";
const now = Date.now();
const button = (w: Watched, name: string) => w.page.getByRole("button", { name, exact: true });

// There are too many durations for a node to compute exact percentiles. The `wait` field is 30ms in all but the
// oldest three lines.
const durations = Array.from({ length: 12_000 }, (_, i) => (i * 7919) % 12_000);
const requests = durations.map((ms, i) => `path=/${i % 2 ? "a" : "b"} duration_ms=${ms} wait=${i < 3 ? 31 + i : 30}ms user=u${i % 7}`);

let node: Oklog;
let browser: Browser;
const open = (query: string) => Watched.open(browser, `${node.page}?${query}`);

before(async () => {
  if (skip) return;
  [node, browser] = await Promise.all([Oklog.start(program!), launch()]);
  const stream = (service: string, version: string, minutesAgo: number, lines = ["path=/a started"]) =>
    ({ stream: { service, version }, values: lines.map((line, i) => [`${now - minutesAgo * 60_000 + i}000000`, line]) });
  const streams = [
    ...[stream("api", "1", 50), stream("api", "2", 30), stream("api", "2", 2, requests)],
    ...[stream("db", "1", 400), stream("db", "2", 300), stream("db", "3", 200), stream("db", "2", 20)], // The last version is a rollback.
  ];
  const sent = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ streams }) };
  assert.ok((await fetch(`http://${node.api}/loki/api/v1/push`, sent)).ok);
});
after(() => (skip ? undefined : Promise.all([browser.close(), node.stop()])));

test("charts: a deployment marker appears at the first line logged by a new version, regardless of the current search", { skip }, async () => {
  for (const query of ["q=", "q=duration_ms"]) {
    const w = await open(query);
    await w.text(".version-marks", /^api 2$/);
    const time = new Date(now - 30 * 60_000).toLocaleTimeString("en-GB", { timeZone: "Europe/Berlin" });
    assert.ok((await w.page.locator(".version-marks span").getAttribute("title"))!.endsWith(time));
    await w.close();
  }
});

test("charts: a chart of counts by field lines up with the histogram, and can be pinned to a dashboard", { skip }, async () => {
  const w = await open("q=");
  await w.page.locator("#bars summary").click();
  await w.page.locator("#bars").getByRole("button", { name: "service" }).first().click();
  await w.text(".numbers tbody", /^api3.33\/s12,002.*db[\d.]+\/s1\D/);
  const [bars, counts] = await Promise.all(["#bars", ".curves"].map((chart) => w.page.locator(`${chart} .u-over`).boundingBox()));
  assert.deepEqual([counts!.x, counts!.width], [bars!.x, bars!.width]);
  await button(w, "Pin").click();
  await button(w, "Pin and open the dashboard").click();
  await w.text(".tile:nth-child(2)", /^Lines by service.*api 12,002db 1/);
  await w.page.goto(`${node.page}?q=&tab=numbers&stat=distinct&field=user`);
  await w.text(".numbers tbody", /^all lines712,000$/);
  await w.close();
});

test("charts: the lines with the longest durations are listed, even after a reload or when most durations are equal", { skip }, async () => {
  const w = await open("q=&tab=numbers&stat=max&field=duration_ms&by=path");
  await w.text(".numbers tbody tr", /^\/a6 s.*\D6,000\D+$/);
  await button(w, "List the slowest").click();
  await w.text(".sorted span", /^These are the first 150 of 12,000 lines sorted by duration_ms\. 3 lines without this field were left out\.$/);
  await w.page.reload();
  await w.text(".sorted", /sorted by/);
  await w.text("#list", /11999.*11998.*11997/);
  assert.equal(await w.page.locator("#list").evaluate((list) => list.scrollTop), 0);
  await w.page.goto(`${node.page}?q=&column=wait`);
  await w.text("#list", /30ms/);
  await w.page.getByTitle("Sort by wait").click();
  await w.text("#list", /33ms.*32ms.*31ms.*30ms/);
  for (const lines of ["1,000", "3,000", "10,000"]) {
    await button(w, "Load more").click();
    await w.text(".sorted", new RegExp(`first ${lines} of 12,000 lines`));
  }
  await w.text(".sorted", /Narrow the search to see the rest\.Sort by time$/);
  await w.screenshot("sorted-node");
  await w.page.getByText("Download ▾").click();
  const csv = await fetch(new URL((await w.page.locator('a[download$="csv"]').getAttribute("href"))!, node.page));
  assert.match(await csv.text(), /^time,topic,host,wait,line\s+.*,33ms,.*\s+.*,32ms,/);
  await w.close();
});

test("charts: the slowest lines can be compared with the others, even when most durations are equal", { skip }, async () => {
  for (const [field, condition] of [["duration_ms", "duration_ms>11949"], ["wait", "wait>30ms"]]) {
    const w = await open(`q=&tab=numbers&field=${field}`);
    await button(w, "What sets them apart?").click();
    await w.page.waitForURL(/tab=differences/);
    assert.equal(new URL(w.page.url()).searchParams.get("where"), condition);
    await w.close();
  }
});

test("charts: a share can be charted, pinned, and watched by an alert that keeps its working hours when edited", { skip }, async () => {
  const w = await open("q=duration_ms&tab=numbers");
  await button(w, "Error rate").click();
  await w.text(".numbers tbody", /^all lines0%012,000$/);
  await w.page.locator("#condition").fill("duration_ms>=9000");
  await button(w, "Apply").click();
  await w.text(".numbers tbody", /^all lines25%3,00012,000$/);
  await w.screenshot("share-node");
  await button(w, "Alert me").click();
  await w.page.locator("#standing-lines").fill("5%");
  await w.page.getByLabel("Minimum lines").fill("20000");
  await w.text(".preview", /would not have fired/);
  await w.page.getByLabel("Minimum lines").fill("20");
  await w.text(".preview", /would have fired once/);
  const day = new Date(now + 3 * 86_400_000).toLocaleDateString("en-US", { weekday: "short" });
  await w.page.getByLabel("Working hours").fill(`${day} 08:00-20:00`);
  await button(w, "Save").click();
  await w.text(".standing", /working hours begin at \S+ 08:00/);
  await button(w, "Edit").click();
  await w.page.locator("#standing-lines").fill("50");
  await button(w, "Save").click();
  await w.text(".standing", /above 50% over 5 min · with at least 20 lines · during \w+ 08:00-20:00 \(Europe\/Berlin\)/);
  await w.screenshot("hours-node");
  await button(w, "Edit").click();
  await w.text(".preview", /would not have fired/);
  await w.page.getByLabel("Working hours").fill("");
  await w.page.locator("#standing-lines").fill("5%");
  await button(w, "Save").click();
  await w.text("#firing", /25% \(3,?000 of 12,?000\)/);
  await button(w, "Edit").click();
  await w.page.getByLabel("Measure").fill("");
  await w.page.locator("#standing-lines").fill("90000");
  await button(w, "Save").click();
  await w.text(".standing .asked ~ small", /^more than 90,000 lines in 5 min$/);
  await w.page.keyboard.press("Escape");
  await button(w, "Pin").click();
  await button(w, "Pin and open the dashboard").click();
  await w.text(".tile:last-child", /^Share of lines with duration_ms>=9000.*25%/);
  await w.close();
});

test("charts: an alert's preview warns about a grouping field that no matching line has", { skip }, async () => {
  const w = await open("q=duration_ms&tab=numbers&field=duration_ms");
  await button(w, "Alert me").click();
  await w.page.getByLabel("For each").fill("Path");
  await w.text(".preview", /none of the matching lines has a value for the field Path; .* similar name exists: path/);
  await w.page.getByLabel("For each").fill("path");
  await w.page.locator(".preview .error").waitFor({ state: "detached" });
  await w.close();
});

test("charts: the Alert me button next to a p95 chart creates an alert on that p95", { skip }, async () => {
  const w = await open("q=&tab=numbers&field=duration_ms&by=path");
  await button(w, "Alert me").click();
  await w.page.locator("#standing-lines").fill("11.9s");
  await w.text(".preview", /would not have fired/);
  await w.page.locator("#standing-lines").fill("11 s");
  await w.text(".preview", /would have fired 2 times/);
  await button(w, "Save").click();
  await w.text(".standing", /p95\(duration_ms\) above 11000 over 5 min · for each path/);
  await w.text("#firing", /p95-duration_ms · \/[ab] firing/);
  await w.text(".judged", /^firing since/);
  await w.page.waitForFunction(() => {
    const [bar, period] = [".fires", ".alert-period"].map((part) => document.querySelector(`.judged ${part}`)!.getBoundingClientRect());
    return bar!.height > 0 && Math.abs(bar!.x - period!.x) < 2;
  });
  await w.close();
});

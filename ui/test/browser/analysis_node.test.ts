// Tests on a real node that the automatic analysis says only what is so, and that names and errors stay readable.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser, Locator } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";
const minute = 60_000;
const now = Math.floor(Date.now() / minute) * minute;
const rail = ["order", "order-other", "preserve-other", "verification-code-sender"];
const tenant = "0b7c1f52-876a-4af3-b920-c50a90c90b04";

let node: Oklog;
let browser: Browser;
const open = (query: string, width = 1366, locale = "en-GB") =>
  Watched.open(browser, `${node.page}?${query}`, { viewport: { width, height: 768 }, timezoneId: "UTC", locale });

// The lines are spread evenly between `from` and `to`, which are in minutes before the test began.
function stream(labels: object, from: number, to: number, count: number, lineOf: (i: number) => string): object {
  const values = Array.from({ length: count }, (_, i) => [`${Math.round(now - minute * (from - ((from - to) * i) / count))}000000`, lineOf(i)]);
  return { stream: labels, values };
}

before(async () => {
  if (skip) return;
  [node, browser] = await Promise.all([Oklog.start(program!), launch()]);
  const versioned = (service: string, versionOf: (i: number) => string) => stream({ service, app: "versions" }, 50, 0, 500, (i) => `served version=${versionOf(i)}`);
  const booking = (i: number) => `booked data=${1_073_741_823 - (i % 2)} seatType=${i % 3} ${tenant}=1`;
  const streams = [
    versioned("ssl", (i) => (i > 300 ? "TLSv13" : "TLSv12")),
    versioned("ntp", (i) => (i > 300 && i < 340 ? "3" : "4")),
    versioned("clients", (i) => (i > 200 && i % 3 === 0 ? "5.2.0" : "5.1.0")),
    stream({ service: "switch", app: "versions" }, 50, 0, 500, (i) => (i > 400 ? "connected version=1" : "idle")),
    versioned("rolling", (i) => (i > 140 || (i > 100 && i % 2) ? "2.1.0" : "2.0.0")),
    versioned("reverted", (i) => (i > 300 && i < 340 ? "f3a91c7" : "9be04d2")),
    stream({ service: "stray", app: "shop" }, 170, 169, 1, () => "started"),
    stream({ service: "cart", app: "shop" }, 100, 0, 1000, () => "level=info msg=served"),
    stream({ service: "cart", app: "shop" }, 40, 0, 200, () => 'level=error msg="the pool is exhausted"'),
    stream({ service: "young", app: "young" }, 10, 0, 100, () => "level=info msg=served"),
    ...["a", "b"].flatMap((name) => [
      stream({ service: `noisy-${name}`, app: "noisy" }, 2, 1, 1500, () => `level=debug msg="polling ${name}"`),
      stream({ service: `noisy-${name}`, app: "noisy" }, 55, 0, 20, () => `10:00:00.123 ERROR c.s.Pump TraceID: 4bf92f3577b34da6 pump ${name} is stuck`),
    ]),
    ...rail.map((name, i) =>
      stream({ service: `ts-${name}-service`, app: "rail", "oklog.note": "x", pod: `ts-${name}-service-5c66d57d58-k2xq${i}` }, 3, 2, 2, booking)),
    stream({ service: "seats", app: "seats" }, 5, 1, 200, (i) =>
      i % 4 ? `booked account=u${i % 3} train=G${i % 2} stops=[b` : `refused account=${tenant} train=G1 stops=[a ${tenant}=1`),
    stream({ service: "postgresql", app: "sql" }, 3, 2, 1, () => "2027-01-02 12:46:19.745 CET [992] shop@shop LOG:  statement: select name,\n\tprice\n\tfrom tea"),
  ];
  const sent = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ streams }) };
  assert.ok((await fetch(`http://${node.api}/loki/api/v1/push`, sent)).ok);
});
after(() => (skip ? undefined : Promise.all([browser.close(), node.stop()])));

test("analysis: only versions that replaced another one are marked, and offered under New since", { skip }, async () => {
  const w = await open("window=1h&where=app=versions&tab=patterns");
  await w.text(".version-marks", /^rolling 2\.1\.0reverted f3a91c7$/);
  assert.deepEqual((await w.text(".since", /version=/)).match(/(?<=version=)(f3a91c7|[\d.]+|\w+)/g), ["f3a91c7", "2.1.0"]);
  await w.close();
});

test("analysis: a card names its own baseline, which has data and ends when the change began", { skip }, async () => {
  const range = `from=${new Date(now - 30 * minute).toISOString()}&to=${new Date(now - 1).toISOString()}`;
  const time = (ago: number) => String.raw`(\d\d-\d\d )?${new Date(now - ago * minute).toISOString().slice(11, 16)}`;
  const w = await open(`${range}&where=app=shop`);
  await w.text("#changes .gist", new RegExp(`a new error.*usually 0 .baseline ${time(100)} – ${time(40)}`));
  await w.text("#changes .verdict", /unless noted/);
  await w.page.goto(`${node.page}?${range}&where=app=young`);
  assert.doesNotMatch(await w.text("#changes .verdict", /no matching lines|too little history/), /Compared with|Nothing stands out/);
  await w.close();
});

test("analysis: errors are listed before debug patterns, and begin with their message", { skip }, async () => {
  const w = await open("window=1h&where=app=noisy&tab=patterns");
  await w.text("td.shape", /^pump \w is stuck .*ERROR/);
  assert.deepEqual(await w.page.locator("td.severity").allTextContents(), ["error", "error"]);
  await w.page.getByRole("button", { name: "Show all 2" }).last().click();
  await w.text(".patterns", /polling/);
  await w.close();
});

test("analysis: Numbers counts lines if no field is a measurement, until the user chooses a statistic", { skip }, async () => {
  const w = await open("where=app=rail&tab=numbers");
  assert.doesNotMatch(await w.text(".curves figcaption", /./), /data|seatType/);
  await w.page.locator(".tab").getByRole("button", { name: "p95", exact: true }).click();
  await w.text(".curves figcaption", /^p95 of /);
  await w.close();
});

test("analysis: the differences begin with a readable value, and omit fragments and fields that are named after an ID", { skip }, async () => {
  const w = await open("where=app=seats&search=refused&tab=differences&against=rest");
  await w.text(".tab .summary", /^50 lines compared with [\d,]+ lines$/);
  const rows = await w.page.locator("#differences tbody th").allTextContents();
  assert.ok(rows.indexOf("train=G1") >= 0 && rows.indexOf("train=G1") < rows.indexOf(`account=${tenant}`), rows.join());
  assert.doesNotMatch(await w.page.locator(".tab").innerText(), new RegExp(`stops=|${tenant}=`));
  await w.close();
});

// Returns each name as it looks, and marks a name that the style sheet cuts too.
const shownNames = (cells: Locator) =>
  cells.evaluateAll((all) => all.map((cell) =>
    [...cell.childNodes].map((n) => (n instanceof Element ? (n.matches(".omitted") ? "…" : "") : n.textContent)).join("") + (cell.scrollWidth > cell.clientWidth ? " (clipped)" : "")));

for (const width of [1366, 900, 390]) {
  test(`names: shared words are omitted, a name is cut once, and the pod does not repeat the service, at ${width} px`, { skip }, async () => {
    const w = await open("where=app=rail", width);
    const check = async () => {
      const services = new Set(await shownNames(w.page.locator(".row .topic")));
      assert.equal(services.size, rail.length);
      for (const name of services) assert.match(name, /^(?!ts-)[a-z-]*…?[a-z-]*(?<!service)$/);
      assert.deepEqual([...new Set(await shownNames(w.page.locator(".row .host")))].sort(), rail.map((_, i) => `k2xq${i}`));
    };
    await w.text("#count", /^8 lines$/);
    await w.text("#list", /booked/);
    await check();
    await w.page.locator(".row .time").last().click();
    await w.text(".fields", /seatType/);
    if (width > 390) await check();
    assert.match((await w.page.locator(".fields th").allTextContents()).join(" "), /seatType.* oklog\.note$/);
    await w.close();
  });
}

test("rows: the heading of a multi-line entry follows its whole statement", { skip }, async () => {
  const w = await open("where=app=sql");
  await w.text(".row .line", /select name,\W+price\W+from tea .*\[992\]/);
  await w.close();
});

test("errors: a node's code for each common mistake in a search selects the translation", { skip }, async () => {
  const w = await open("q=", 1366, "zh-CN");
  const mistakes = ["q=(&regex=true", "where=a~[1", "where=a~*", "where=a>b", "where=a b", "from=99x&to=now", "from=2026-01-02T00:00:00Z&to=2026-01-01T00:00:00Z"];
  const messages = new Set<string>();
  for (const query of mistakes) {
    await w.page.goto(`${node.page}?${query}`);
    messages.add(await w.text(".notice.error", /\p{Script=Han}/u));
  }
  assert.equal(messages.size, mistakes.length);
  assert.doesNotMatch([...messages].join("\n"), /parsing|HTTP/);
  await w.close(/400/);
});

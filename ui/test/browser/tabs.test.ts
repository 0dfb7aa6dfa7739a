// Tests the comparison with an earlier period behind the histogram (the "shadow"), and the Patterns and Numbers tabs.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, ndjson, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const begin = Date.parse("2026-11-21T10:00:00Z"); // 11:00 in Berlin
const minute = 60_000;
const iso = (minutes: number) => new Date(begin + minutes * minute).toISOString();

function answerAnHour(): void {
  mock.query = (_p, res) => {
    res.setHeader("X-Oklog-From", iso(0));
    res.setHeader("X-Oklog-To", iso(60));
    ok(res).end(ndjson({ line: "took=12ms path=/tea" }));
  };
  const field = (name: string, value: string) => ({ name, lines: 1, values: [{ value, lines: 1 }] });
  const fields = [field("took", "12ms"), field("path", "/tea"), field("version", "1.4.2")];
  mock.fields = (_p, res) => json(res, { fields, sample: { lines: 1, of: 1000 } });
}

const pattern = (id: string, text: string, more = {}) =>
  ({ id, pattern: text, lines: 3, counts: [0, 1, 2], level: "warn", first: iso(5), last: iso(50), growth: 4, ...more });

test("shadow: the comparison with the previous day updates for the selected histogram bar, and omits the percentage if that day's lines have expired", async () => {
  answerAnHour();
  let answer = {};
  mock.histogram = (p, res) => {
    const [from, isNow] = [Date.parse(p.get("from")!), p.get("from") === iso(0)];
    json(res, { from_ms: from, width_ms: 30 * minute, total: 0, counts: isNow ? [30, 30] : [10, 40], answer: { coverage: "full", ...answer } });
  };
  const w = await Watched.open(browser, home + "?q=&compare=1d");
  await w.text(".earlier", /^A day earlier: 50 lines · now 60 lines \(\+20 %\)$/);
  await w.page.locator("#bars .pointer").press("End");
  await w.text(".earlier", /40 lines · now 30 lines \(−25 %\)$/);
  answer = { since: iso(-600) };
  await w.page.locator("#bars summary").click();
  await w.page.getByRole("button", { name: "A week earlier" }).click();
  await w.text(".earlier", /^A week earlier: 50 lines · now 60 lines Lines older than 2026-11-21 01:00:00 have expired and been deleted/);
  assert.match(w.page.url(), /compare=7d/);
  await w.close();
});

test("patterns: log patterns can be excluded one by one with the keyboard, and the + key shows the lines of one pattern", async () => {
  answerAnHour();
  const all = [pattern("a1", "<b>disk</b> <*> is full"), pattern("b2", "retry <*>"), pattern("c3", "slow")];
  mock.patterns = (p, res) => {
    const patterns = all.filter(({ id }) => !p.get("where")?.includes(id));
    json(res, { patterns, distinct: patterns.length, ungrouped: 7, answer: { coverage: "partial", missing: ["N1"] } });
  };
  const w = await Watched.open(browser, home + "?q=&tab=patterns&rank=growth");
  await w.text(".tab .summary", /^3 patterns\. .*7 lines could not be grouped/);
  await w.text("#notices", /^Partial result/);
  await w.text(".patterns tbody tr", /^3×4warn<b>disk<\/b> \* is full.*11:05.*11:50/);
  assert.equal(mock.last("patterns").get("sort"), "growth");
  await w.page.locator(".patterns button").first().focus();
  for (const key of ["ArrowDown", "ArrowRight", "Enter", "Enter"]) await w.page.keyboard.press(key);
  await w.text(".tab .summary", /^1 pattern\./);
  assert.deepEqual(mock.last("patterns").getAll("where"), ["_pattern!=b2,c3"]);
  await w.text("#search", /Exclude 2 patterns/);
  await w.page.getByTitle("Only these lines").click();
  await w.text(".row .line", /took=12ms/);
  await w.text("#search", /Only <b>disk<\/b> \* is full/);
  assert.deepEqual(mock.last().getAll("where"), ["_pattern=a1"]);
  await w.close();
});

test("patterns: log patterns are sorted by weight and grouped by service, and each can be expanded within the list", async () => {
  answerAnHour();
  const of = (name: string, id: string) => pattern(id, id, { services: [{ name, lines: 3 }] });
  mock.patterns = (_p, res) => json(res, { patterns: [of("web", "w1"), of("<b>pay", "p1"), ...["w2", "w3", "w4"].map((id) => of("web", id))] });
  const w = await Watched.open(browser, home + "?q=&tab=patterns");
  await w.text(".patterns", /webShow all 4.*<b>pay/);
  assert.equal(mock.last("patterns").get("sort"), "weight");
  assert.deepEqual(await w.page.locator("td.shape").allTextContents(), ["w1", "w2", "w3", "p1"]);
  await w.page.getByRole("button", { name: "Show all 4" }).click();
  await w.page.getByText("w4").click();
  await w.text(".pattern-lines li", /took=12ms/);
  await w.text(".pattern-lines pre", /^took=12ms path=.tea$/);
  const { params } = mock.asked.find((a) => a.params.get("where") === "_pattern=w4")!;
  assert.deepEqual([params.get("from"), params.get("to")], [iso(5), iso(50)]);
  await w.page.getByRole("button", { name: "Open w4" }).press("Enter");
  await w.page.locator(".pattern-lines").waitFor({ state: "detached" });
  await w.close();
});

test("patterns: a log pattern that appears to be new shows how far back it was searched for, and links to its lines", async () => {
  answerAnHour();
  mock.patterns = (p, res) => {
    if (p.get("new_since") === "version=9.9") return void res.writeHead(400).end("no line has version=9.9\n");
    const since = p.has("new_since") && { new: { since: iso(-1380), certain: false, checked_from: iso(-3000) } };
    json(res, { patterns: [pattern("a1", "disk full", since && { new: "probable", first: iso(-100) })], distinct: 1, ...since });
  };
  const w = await Watched.open(browser, home + "?q=&tab=patterns");
  await w.page.getByPlaceholder("time or version").fill("9.9");
  await w.page.keyboard.press("Enter");
  await w.text(".tab [role=alert]", /^no line has version=9.9$/);
  await w.page.getByRole("button", { name: "yesterday" }).click();
  await w.text(".tab .summary", /^1 new pattern since 2026-11-20 12:00:00\. Lines older than 2026-11-19 09:00:00 were not checked/);
  await w.text("td.shape", /^probably newdisk full$/);
  assert.deepEqual([mock.last("patterns").get("new_since"), mock.last("patterns").has("from")], [iso(60 - 1440), false]);
  await Promise.all([w.page.waitForResponse(/store\/patterns/), w.page.getByRole("button", { name: "Check further back" }).click()]);
  await w.page.getByTitle("Only these lines").click();
  await w.text(".row .line", /took/);
  assert.equal(new URL(w.page.url()).searchParams.get("from"), iso(-1380));
  await w.close(/status of 400/);
});

test("numbers: choosing a numeric field shows a chart and a table of its statistics, or the error if the query fails", async () => {
  answerAnHour();
  mock.calc = (p, res) => {
    if (p.get("by") === "version") return json(res, { error: "too many groups and spans" });
    const functions = p.get("calc")!.split(",").map((name) => ({ name, unit: "seconds", exact: !name.startsWith("p") }));
    const spans = p.has("every") && { from_ms: begin, width_ms: minute };
    const row = { ...(p.has("by") && { value: "/tea" }), from_ms: begin, lines: 8, results: functions.map((_, i) => (i + 1) / 4) };
    json(res, { functions, rows: [row], fields: [{ not_numbers: 2 }], ...spans, coverage: { coverage: "full" } });
  };
  const w = await Watched.open(browser, home);
  await w.page.locator(".row .line").click();
  await w.page.getByTitle("Chart this field over time").click();
  await w.text(".curves figcaption", /^p95 of took$/);
  await w.page.locator("#side summary", { hasText: "took" }).click();
  await w.page.getByRole("button", { name: "p99 of took" }).click();
  await w.page.getByRole("button", { name: "path", exact: true }).click();
  await w.text(".numbers tbody tr", /^\/tea500 ms~750 ms~1 s~250 ms1.25 s1.5 s8/);
  await w.text(".tab > p", /^2 values were skipped/);
  await w.page.locator(".curves .pointer").press("Home");
  await w.text(".curves figcaption", /^11:00 – 11:01\/tea ~250 ms$/);
  assert.match(w.page.url(), /tab=numbers&stat=p99&field=took&by=path/);
  await w.page.getByRole("button", { name: "version", exact: true }).click();
  await w.text(".tab [role=alert]", /^too many groups and spans$/);
  await w.close();
});

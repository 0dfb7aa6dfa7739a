// Tests row formatting, columns, the menu for selected text, and the counts around the list.

import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import { test } from "node:test";
import { json, ndjson, ok, write, type Line } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const phone = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true };
const failed = '{"time":"2026-11-21T03:04:05.678Z","level":"error","status":502,"msg":"bank is silent"}';
const mixed: Line[] = [
  { line: failed, fields: { level: "error" }, labels: { host: "api1" } },
  { line: "2026-11-21 04:04:05 INFO 订单已出库 took=5ms", fields: { level: "info" }, labels: { host: "stock1" } },
];
const numbered = (n: number, line: (i: number) => string): Line[] =>
  Array.from({ length: n }, (_, i) => ({ line: line(i), labels: { host: "web1" } }));
const texts = (w: Watched, selector: string) => w.page.locator(selector).allTextContents();
const button = (w: Watched, name: string) => w.page.getByRole("button", { name, exact: true });
const queries = () => mock.asked.filter((a) => a.path === "/store/query").length;

// Drags the mouse over `text` in the first row.
async function select(w: Watched, text: string): Promise<void> {
  const first = w.page.locator(".row .line").first();
  await first.hover(); // The lines stay in place only while the pointer is over them.
  const box = await first.evaluate((line, wanted) => {
    const nodes = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
    while (nodes.nextNode() && !nodes.currentNode.textContent!.includes(wanted));
    const range = document.createRange();
    const at = nodes.currentNode.textContent!.indexOf(wanted);
    range.setStart(nodes.currentNode, at);
    range.setEnd(nodes.currentNode, at + wanted.length);
    return range.getBoundingClientRect().toJSON() as DOMRect;
  }, text);
  await w.page.mouse.move(box.left + 1, box.top + 8);
  await w.page.mouse.down();
  await w.page.mouse.move(box.right - 1, box.top + 8);
  await w.page.mouse.up();
}

async function copied(w: Watched, name: string): Promise<string> {
  await w.page.evaluate(() => void (navigator.clipboard.writeText = async (t) => void (document.body.dataset.copied = t)));
  await button(w, name).click();
  return (await w.page.locator("body").getAttribute("data-copied"))!;
}

test("rows: a row starts with the level, host and message, and the Raw button shows the original line", async () => {
  mock.holds(...mixed);
  const w = await Watched.open(browser, home);
  await w.text("#count", /^2 lines$/);
  assert.equal(mock.last().get("fields"), "level,service_name");
  assert.deepEqual(await texts(w, ".row :is(.level, .host, .topic)"), ["error", "api1", "info", "stock1"]);
  assert.deepEqual(await w.lines(), ["bank is silent status=502", "订单已出库 took=5ms"]);
  assert.deepEqual(await texts(w, ".row .details"), [" status=502", " took=5ms"]);
  const edge = await w.page.locator(".one").first().evaluate((e) => getComputedStyle(e, "::before").backgroundColor);
  assert.equal(edge, "rgb(184, 48, 31)");
  await w.view("Raw");
  assert.deepEqual(await w.lines(), mixed.map((l) => l.line));
  await w.page.keyboard.press("r");
  for (const [q, marks] of [["error", "error"], ['"status":502', "status=502"], ['{"', '{"']] as const) {
    await w.page.goto(`${home}?q=${encodeURIComponent(q)}`);
    assert.equal(await w.text(".row mark", /./), marks);
    assert.equal(await w.page.locator(".row .host").count(), 0, "all lines are of one host");
  }
  await w.close();
});

test("rows: a row shows both the message and the search match, even if the match is much later in the line", async () => {
  const far = `agent=${"x".repeat(300)} provider=northway`;
  mock.holds({ line: `msg="the bank does not answer" ${far}` }, { line: `msg=${"支付失败".repeat(9)} ${far}` });
  const w = await Watched.open(browser, `${home}?q=northway`, phone);
  await w.text("#count", /^2 lines$/);
  assert.match((await w.lines()).join("\n"), /^the bank does.* …provider=northway\n支付失败.* …provider=northway$/);
  for (const mark of await w.page.locator(".row mark").all()) {
    const { x, width } = (await mark.boundingBox())!;
    assert.ok(x + width <= 380, `it ends at ${x + width}`);
  }
  await w.close();
});

test("rows: selecting text opens a menu, and a whole row is copied verbatim", async () => {
  mock.holds(...mixed);
  const w = await Watched.open(browser, home);
  await w.text("#count", /^2 lines$/);
  const asked = (name: string, value: string) => w.page.waitForURL((url) => url.searchParams.getAll(name).includes(value));
  await select(w, "silent");
  assert.equal(await copied(w, "Copy"), "silent");
  await w.page.keyboard.press("Escape");
  await w.page.locator("#selection").waitFor({ state: "detached" });
  await w.page.locator(".row .line").first().click({ clickCount: 3 });
  assert.equal(await copied(w, "Copy"), failed);
  for (const [text, choice, name, value] of [
    ["status=502", "Exclude", "where", "status!=502"],
    ["bank", "Only", "and", "bank"],
    ["is silent", "Everywhere", "q", "is silent"],
  ] as const) {
    await w.page.reload();
    await w.text("#count", /\d/);
    await select(w, text);
    await button(w, choice).click();
    await asked(name, value);
  }
  assert.doesNotMatch(w.page.url(), /where|and=/);
  await w.close();
});

test("columns: a field can be added as a column without collapsing the line, and clicking its heading sorts the rows", async () => {
  mock.holds(...numbered(400, (i) => `job ${i} took=${(i * 7) % 400}ms user=u${i}`));
  mock.fields = (_p, res) => json(res, { fields: [{ name: "user", lines: 1, values: [{ value: "u1", lines: 1 }] }], sample: { lines: 1, of: 1000 } });
  const w = await Watched.open(browser, home);
  await w.text("#count", /^400 lines$/);
  await w.page.getByText("job 399").click();
  const before = queries();
  await w.page.locator(".fields tr", { hasText: "took" }).getByTitle("Show as a column").click();
  await w.text(".row .field", /ms$/);
  assert.equal(await w.page.locator(".panel").count(), 1);
  await w.page.locator("#side summary").hover();
  await button(w, "Show user as a column").click();
  await w.text(".headings", /^Time ↑took×user×Message$/);
  assert.equal(queries(), before);
  assert.match(w.page.url(), /column=took&column=user/);
  assert.equal((await w.lines()).at(-1), "job 399", "columns are not repeated");

  await w.page.getByTitle("Sort by took").click();
  await w.text(".sorted", /^These are the first 150 of 400 lines sorted by took\./);
  await w.text('[aria-rowindex="2"] .field', /^399ms$/);
  await w.text(":focus", /^took ↓$/);
  await button(w, "Load more").click();
  await w.text(".sorted", /^400 lines sorted by took\.Sort by time$/);
  await w.text('[aria-rowindex="2"] .field', /^399ms$/);
  await w.page.getByTitle("Sort by took").click();
  await w.text('[aria-rowindex="2"] .field', /^0ms$/);
  assert.equal(await w.page.getByRole("columnheader", { name: "took" }).getAttribute("aria-sort"), "ascending");
  await button(w, "Remove the column took").click();
  await w.text('[aria-rowindex="151"] .line', /^job 399 took=393ms$/);
  assert.equal(await w.page.locator(".sorted").count(), 0);
  await w.close();
});

test("columns: a click in the middle of a short heading sorts the rows", async () => {
  mock.holds(...numbered(3, (i) => `job ${i} bytes=${i}`));
  const w = await Watched.open(browser, `${home}?q=&column=bytes`);
  await w.text("#count", /^3 lines$/);
  await w.page.getByRole("columnheader", { name: "bytes" }).click();
  assert.match(w.page.url(), /column=bytes&sort=bytes/);
  await w.close();
});

test("link: a link to a sorted line keeps the order, even if the line is not on the first page", async () => {
  mock.holds(...numbered(200, (i) => `job ${i} took=${i}ms`));
  const w = await Watched.open(browser, `${home}?q=&column=took&sort=took`);
  await button(w, "Load more").click();
  await w.text(".sorted", /^200 lines sorted/);
  await w.page.locator("#list").press("End");
  await w.page.getByText("job 3", { exact: true }).click();
  await button(w, "Copy link").waitFor();
  await w.page.goto(await copied(w, "Copy link"));
  await w.text(".sorted", /^200 lines sorted by took/);
  await w.text('[aria-rowindex="198"][aria-selected="true"] .line', /^job 3$/);
  await w.close();
});

test("link: a link to a line shows the surrounding lines that its sender saw", async () => {
  mock.holds(...numbered(400, (i) => `job ${i} ${i % 5 ? "done" : "failed"}`).map((l) => ({ ...l, time: "2026-11-21T03:04:10.678Z" })));
  const w = await Watched.open(browser, `${home}?q=failed&from=2026-11-21T03:00:00Z`);
  await w.page.getByText("job 350 failed").click();
  await button(w, "Surrounding lines").click();
  await button(w, "All sources").click();
  await w.page.goto(await copied(w, "Copy link"));
  await w.text(".near:last-child", /job 351 done.*job 360 failed/);
  await w.text('.which [aria-pressed="true"]', /^All sources$/);
  const [list, line] = [(await w.page.locator("#list").boundingBox())!, (await w.page.locator(".around .own").boundingBox())!];
  const offCentre = line.y + line.height / 2 - list.y - list.height / 2;
  assert.ok(Math.abs(offCentre) < 22, `${offCentre} px`);
  await w.ask("done");
  await w.page.waitForURL(/done/);
  assert.doesNotMatch(w.page.url(), /around=/);
  await w.close();
});

test("rows: in a narrow list beside the panel, a service keeps the word that distinguishes it", async () => {
  const words = ["travel", "travel2", "contacts", "preserve"];
  const time = new Date().toISOString();
  mock.holds(...words.map((word) => ({ time, line: "no seats left", fields: { level: "error", service_name: `ts-${word}-service` } })));
  const w = await Watched.open(browser, home, { viewport: { width: 820, height: 768 } });
  await w.page.locator(".row .time").first().click();
  await w.text("#line .whole", /no seats/);
  const visible = await w.page.locator(".row .topic").evaluateAll((cells) =>
    cells.map((cell) => cell.scrollWidth <= cell.clientWidth && [...cell.childNodes].map((n) => (n instanceof Element ? (n.matches(".omitted") ? "…" : "") : n.textContent)).join("")));
  assert.deepEqual(visible, words);
  await w.close();
});

test("rows: the cause at the end of Spring's message about a failed request is shown below the message", async () => {
  const cause = "IllegalStateException: No instances available for tea";
  const start = "Servlet.service() for servlet [dispatcherServlet] in context with path [] threw exception";
  mock.holds({ line: `${start} [Request processing failed; nested exception is java.lang.${cause}] with root cause` });
  const w = await Watched.open(browser, home);
  assert.equal(await w.text(".row .thrown", /./), `caused by ${cause}`);
  await w.close();
});

test("sorting: a link keeps the order, omitted lines are counted, downloads are sorted, and Live ends the sorting", async () => {
  mock.holds(...["took=5", "took=1", "took=never", "idle", "idle"].map((line) => ({ line })));
  const w = await Watched.open(browser, `${home}?q=&column=took&sort=took:asc`);
  await w.text(".sorted span", /^2 lines sorted by took\. 2 lines without this field were left out\. 1 line with another kind/);
  await w.text("#count", /^5 lines$/);
  assert.deepEqual(await texts(w, ".row .field"), ["1", "5"]);
  await w.page.getByText("Download ▾").click();
  assert.match((await w.page.locator("a[download]").first().getAttribute("href"))!, /store\/sorted\?.*sort=took%3Aasc&limit=10000/);
  await w.screenshot("sorted");
  await button(w, "Live").click();
  await w.text("#state", /^live$/);
  assert.doesNotMatch(w.page.url(), /sort=/);
  await w.page.getByTitle("Sort by took").click();
  await w.text('[aria-rowindex="2"] .field', /^5$/);
  assert.doesNotMatch(w.page.url(), /live=/);
  await w.page.goto(`${home}?q=&sort=absent`);
  await w.text(".sorted span", /^0 lines sorted by absent\. 5 lines without/);
  assert.equal(await w.page.locator(".empty").count(), 0);
  await w.close();
});

test("sorting: a partial result and a refusal because of an older node are reported, and unsorted lines are not shown", async () => {
  mock.holds({ line: "took=5" });
  const summary = { coverage: "partial", missing: ["n3 is down"], sorted: { matches: 1, lines: 1 } };
  mock.sorted = (_p, res) => void ok(res).end(ndjson({ line: "took=5" }) + JSON.stringify(summary) + "\n");
  const w = await Watched.open(browser, `${home}?q=&sort=took`);
  await w.text("#notices", /Partial result.*n3 is down/);
  await w.text("#list", /took=5/);
  for (const [status, reason] of [[404, /older version that does not support sorting/], [409, /node n2 runs an older version/]] as const) {
    mock.sorted = (_p, res) => void res.writeHead(status).end(status === 409 ? "node n2 runs an older version" : "");
    await w.page.reload();
    await w.text("#notices", reason);
    assert.deepEqual(await w.lines(), []);
  }
  await button(w, "Sort by time").click();
  await w.text("#list", /took=5/);
  await w.close(/404|409/);
});

test("context: on a phone, the lines before and after a match are visible and can be limited to the same host", async () => {
  mock.holds(...numbered(60, (i) => `line ${i} a=1 b=2 c=3 d=4 e=5`));
  const w = await Watched.open(browser, `${home}?q=line+30`, phone);
  await w.page.locator(".row .line").tap();
  await button(w, "Surrounding lines").tap();
  await w.text(".near:last-child", /line 40/);
  await w.page.waitForFunction(() => {
    const list = document.querySelector("#list")!.getBoundingClientRect();
    const near = [...document.querySelectorAll(".near .one")].slice(8, 12).map((e) => e.getBoundingClientRect());
    return near.every((row) => row.top >= list.top && row.bottom <= list.bottom);
  });
  await button(w, "Same host").tap();
  await w.text('.which [aria-pressed="true"]', /^Same host$/);
  await w.text(".near:last-child", /line 40/);
  assert.deepEqual(mock.last().getAll("where"), ["host=web1"]);
  await w.close();
});

test("link: opening a link to a line shows the whole time range in the link, including the time after that line", async () => {
  mock.holds(...numbered(3, (i) => `line ${i}`).map((l, i) => ({ ...l, ulid: `01JD${i}`, time: `2026-11-21T03:${i + 1}0:00.000Z` })));
  const find = mock.query;
  mock.query = (p, res, req) => {
    for (const end of ["From", "To"]) res.setHeader(`X-Oklog-${end}`, p.get(end.toLowerCase())!.replace("01JD1", "2026-11-21T03:20:00.000Z"));
    return find(p, res, req);
  };
  const w = await Watched.open(browser, `${home}?q=&line=01JD1&from=2026-11-21T03:00:00Z&to=2026-11-21T03:59:59Z`);
  await w.text("#count", /^3 lines$/);
  assert.equal(await w.text("#period", /./), "2026-11-21 04:00:00 – 2026-11-21 04:59:59");
  await w.close();
});

test("live: as new lines arrive, the line count, the shared links and the time up to which results are complete are updated", async () => {
  let until = "2026-01-02T12:00:00Z";
  const first = numbered(150, (i) => `old ${i}`).map(ndjson).join("");
  mock.query = (p, res) => {
    res.setHeader("X-Oklog-From", "2026-11-21T02:05:00.000Z").setHeader("X-Oklog-To", "2026-11-21T03:05:00.000Z");
    const sources = { hosts: 1, complete: 1, complete_until: until };
    ok(res).end(`${p.get("limit") === "150" ? first : ""}${JSON.stringify({ coverage: "full", sources })}\n`);
  };
  mock.histogram = (_p, res) => json(res, { from_ms: 0, width_ms: 1, total: 13_760, counts: [13_760] });
  mock.stream = (_p, res) => void ok(res).write(ndjson({ line: "fresh", time: "2026-11-21T03:09:00.000Z" }));
  const w = await Watched.open(browser, `${home}?q=&live=true`);
  await w.text("#written", /13:00:00$/);
  until = "2026-01-02T12:00:07Z";
  await w.text("#count", /^13,760 lines$/);
  await w.page.getByText("fresh").click();
  assert.match(new URL(await copied(w, "Copy link")).searchParams.get("to")!, /^2026-11-21T03:09:00/);
  await w.text("#written", /13:00:07$/);
  await w.close();
});

test("live: a late scroll event does not undo Pause, and Continue jumps to the newest line", async () => {
  let out: ServerResponse | undefined;
  const lines = (from: number) => numbered(100, (i) => `line ${from + i}`).map(ndjson).join("");
  mock.stream = (_p, res) => void (out = ok(res)).write(lines(0));
  const w = await Watched.open(browser, `${home}?q=&live=true`);
  await w.page.getByText("line 99", { exact: true }).waitFor();
  await w.text("#pause", /^Pause$/);
  await w.page.locator("#pause").click();
  await w.page.locator("#list").dispatchEvent("scroll"); // Simulate a late event from the automatic scroll.
  await write(out!, lines(100));
  await w.text("#newest", /^100 new/);
  await button(w, "Continue").click();
  await w.page.getByText("line 199", { exact: true }).waitFor();
  await w.close();
});

test("side: the sidebar shows estimated line counts per host, marked with ~, until the exact counts arrive", async () => {
  const answer = (lines: number, done: boolean) =>
    JSON.stringify({ name: "host", values: [{ value: "big1", lines }, { value: "web2", lines: 170 }], total: lines + 170, done }) + "\n";
  let counting: ServerResponse | undefined;
  mock.fields = (p, res) => {
    if (p.get("name") === "host") return void (counting = res.writeHead(200));
    json(res, { fields: [{ name: "host", lines: 1000, values: [{ value: "web2", lines: 170 }] }], sample: { lines: 1000, of: 1000 } });
  };
  const w = await Watched.open(browser, home);
  const openHosts = () => w.page.locator("#side summary", { hasText: "host" }).click();
  await openHosts();
  await w.text("#side", /^hostcounting …web2~17 %/);
  while (!counting) await new Promise((done) => setImmediate(done));
  counting.write(answer(400_000, false));
  await w.text("#side", /^hostcounting …big1400,000\+/);
  counting.end(answer(1_000_000, true));
  await w.text("#side", /^hostbig11,000,000−web2170−/);
  counting = undefined;
  await w.page.route("**/store/labels?*", (route) => route.fulfill({ json: { labels: [{ name: "rack" }] } }));
  await w.page.reload();
  await openHosts();
  await w.text("#side", /rack/); // The newest lines do not have this label.
  while (!(counting as ServerResponse | undefined)) await new Promise((done) => setImmediate(done));
  counting!.end(answer(400_000, false)); // The count ends before it is complete.
  await button(w, "Count all lines").waitFor();
  assert.match((await w.page.locator("#side .counted").first().textContent())!, /^400,000\+$/);
  await w.close();
});

// Tests the "What changed?" cards, including when they are requested, whether they shift the layout, and what they
// show when there are no findings.

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { json, ndjson, ok, type Answer } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock, sample } from "./page.ts";

const [from, to] = ["2026-11-21T03:00:00Z", "2026-11-21T04:00:00Z"];
const quiet = { findings: [], history: "enough", coverage: "full", usual_from: from, usual_to: to };
const finding = (service: string) => ({
  kind: "new", level: "error", service, since: from, lines: 58, usual_lines: 0, counts: [0, 8, 50],
  summary: "<img src=x> ".repeat(40), show: { search: "declined", extract: "in (?P<took>.+s)", from, to },
});
const five = { ...quiet, findings: ["a", "b", "c", "d", "e"].map((name) => ({ ...finding(name), symptoms: [finding("web")] })) };

for (const [width, report] of [[1366, five], [1366, quiet], [390, five], [390, quiet]] as const) {
  test(`changes: the lines come first, and ${report.findings.length} findings ${report === quiet ? "give them more space" : "do not move them"} at ${width} px`, async () => {
    const gate = new EventEmitter();
    const [linesEnd, answer] = [once(gate, "lines"), once(gate, "answer")];
    mock.query = async (_p, res) => {
      ok(res).write(sample.map(ndjson).join(""));
      await linesEnd;
      res.end();
    };
    let asked = 0;
    mock.changes = async (_p, res) => {
      asked++;
      await answer;
      json(res, report);
    };
    const w = await Watched.open(browser, home, { viewport: { width, height: 768 } });
    await w.text("#changes", /counting/);
    await w.page.locator("#bars .pointer").waitFor();
    assert.equal(asked, 0);
    gate.emit("lines");
    await w.text("#state", /^$/);
    const place = () => w.page.locator(".row", { hasText: "declined" }).boundingBox();
    const [before, bars, list] = [await place(), await heightOf(w, "#bars"), await heightOf(w, "#list")];
    gate.emit("answer");
    await w.text("#changes", report === quiet ? /Nothing stands out/ : /a: a new error<img src=x>.*58 lines, usually 0/);
    if (report === quiet) assert.ok((await heightOf(w, "#list")) > list + 100);
    else assert.deepEqual(await place(), before);
    assert.equal(await heightOf(w, "#bars"), bars);
    if (width === 1366) assert.ok(list >= 0.55 * 768, `${list} px`);
    assert.equal(await w.page.evaluate(() => document.documentElement.scrollWidth), width);
    await w.close();
  });
}

test("changes: the UI does not report that all is normal if the node could not complete the analysis", async () => {
  mock.holds(...sample);
  const w = await Watched.open(browser, home);
  const cases: [Answer, RegExp][] = [
    [(_p, res) => json(res, { ...quiet, coverage: "partial" }), /Partial result/],
    [(_p, res) => json(res, { ...quiet, history: "too_little" }), /too little history/],
    [(_p, res) => void res.writeHead(404).end(), /older version/],
    [(_p, res) => void res.writeHead(429).end("too many queries"), /too many queries/],
  ];
  for (const [answer, said] of cases) {
    mock.changes = answer;
    await w.ask("");
    assert.doesNotMatch(await w.text("#changes", said), /Nothing stands out/);
  }
  await w.close(/404|429/);
});

test("changes: the user can ask what changed within a search, and opening one of the findings keeps the search's filters", async () => {
  mock.holds(...sample);
  const asked: string[] = [];
  mock.changes = (p, res) => {
    asked.push(`${p.get("q")} ${p.get("against")} ${p.get("bucket")}`);
    json(res, five);
  };
  const w = await Watched.open(browser, `${home}?typed=card&compare=1d`);
  await w.text("#count", /^1 line$/);
  assert.equal(await w.page.locator("#changes").count(), 0);
  await w.view("What changed?");
  await w.page.getByRole("button", { name: "and 2 more" }).click();
  await w.page.getByRole("button", { name: "Meanwhile: web" }).nth(4).click();
  await mock.receives("q", "card declined");
  assert.equal(mock.last().get("extract"), "in (?P<took>.+s)");
  assert.equal(Date.parse(mock.last().get("from")!), Date.parse(from) - 15 * 60_000);
  await w.text("#count", /^1 line$/);
  assert.equal(await w.page.locator("#changes li").count(), 3);
  assert.deepEqual(asked, ["card 1d no"]);
  await w.close();
});

test("changes: after the user hides the What changed? panel, it stays hidden across a reload", async () => {
  mock.holds(...sample);
  const w = await Watched.open(browser, home);
  await w.text("#changes", /history/);
  await w.view("What changed?");
  await w.page.reload();
  await w.text("#count", /^3 lines$/);
  assert.equal(await w.page.locator("#changes").count(), 0);
  await w.close();
});

const numbered = Array.from({ length: 140 }, (_, i) => ({ line: `job ${i} declined` }));
const heightOf = async (w: Watched, selector: string) => (await w.page.locator(selector).boundingBox())!.height;

async function openWith(report: object, width = 1366): Promise<Watched> {
  mock.holds(...numbered);
  mock.changes = (_p, res) => json(res, report);
  const w = await Watched.open(browser, home, { viewport: { width, height: width > 720 ? 768 : 844 } });
  await w.text("#changes", /Compared with/);
  await w.page.getByText("job 139").waitFor();
  return w;
}

async function isFolded(w: Watched): Promise<void> {
  await w.text("#changes.folded", /a: a new error.*b: a new error.*c: a new error/);
  assert.equal(await heightOf(w, "#changes"), 32);
}

for (const count of [3, 140]) {
  test(`changes: a report without findings does not move a list of ${count} lines under the pointer`, async () => {
    const gate = new EventEmitter();
    const answer = once(gate, "answer");
    mock.holds(...numbered.slice(-count));
    mock.changes = async (_p, res) => {
      await answer;
      json(res, quiet);
    };
    const w = await Watched.open(browser, home);
    await w.text("#count", new RegExp(`^${count} lines$`));
    await w.text("#changes", /counting/);
    const line = w.page.getByText("job 138");
    await line.hover();
    const [place, height] = [await line.boundingBox(), await heightOf(w, "#list")];
    gate.emit("answer");
    await w.text("#changes", /Nothing stands out/);
    assert.deepEqual(await line.boundingBox(), place);
    assert.equal(await heightOf(w, "#list"), height + (count > 3 ? 110 : 0), "only a full list can grow without moving");
    await w.close();
  });
}

test("changes: a search or a click on a card collapses the cards to one row, which can be clicked and expanded", async () => {
  const w = await openWith({ ...five, coverage: "partial" });
  const expanded = await heightOf(w, "#changes");
  await w.ask("job");
  await isFolded(w);
  await w.text("#changes [role=status]", /^Partial result/);
  await w.page.getByRole("button", { name: "Expand" }).click();
  await w.text("#changes", /Collapse/);
  assert.equal(await heightOf(w, "#changes"), expanded);
  await w.page.getByRole("button", { name: "b: a new error" }).click();
  await mock.receives("q", "declined");
  await isFolded(w);
  await w.ask("job 7");
  await mock.receives("q", "job 7");
  await w.page.getByRole("button", { name: "c: a new error" }).click();
  await mock.receives("q", "declined");
  await w.page.getByRole("button", { name: "and 2 more" }).click();
  await w.text("#changes .in-full", /e: a new error/);
  await w.close();
});

test("changes: scrolling collapses the cards without moving the lines, but a click on a line does not collapse them", async () => {
  const w = await openWith(five);
  const line = w.page.getByText("job 130");
  await line.hover();
  await w.page.mouse.down();
  await w.page.locator("#list").evaluate((list) => (list.scrollTop -= 66));
  await w.text("#changes", /./);
  await w.page.mouse.up();
  await w.text("#changes", /./);
  assert.equal(await w.page.locator("#changes.folded").count(), 0);
  const before = (await line.boundingBox())!.y;
  await w.page.mouse.wheel(0, -44);
  await isFolded(w);
  await w.page.waitForFunction(([e, y]) => Math.abs(e.getBoundingClientRect().y - y) < 1, [await line.elementHandle(), before + 44] as const);
  await w.close();
});

// Returns true if all of `words` is drawn inside the cards, without being clipped or covered.
function isReadable(w: Watched, words: string): Promise<boolean> {
  return w.page.locator("#changes").evaluate((within, wanted) => {
    const text = document.createTreeWalker(within, NodeFilter.SHOW_TEXT, (node) => Number(node.textContent!.includes(wanted))).nextNode()!;
    const range = new Range();
    range.setStart(text, text.textContent!.indexOf(wanted));
    range.setEnd(text, range.startOffset + wanted.length);
    const boxes = [...range.getClientRects()];
    return boxes.length > 0 && boxes.every((r) => document.elementFromPoint(r.right - 1, r.bottom - 3) === text.parentElement);
  }, words);
}

for (const width of [1366, 390]) {
  test(`changes: three findings, the end of a long example and five lines are visible at ${width} px`, async () => {
    const summary = `Request failed ← DaoException: ${"no tier ".repeat(9)} ← PoolException: ${"main pool ".repeat(19)}- Connection is not available`;
    const w = await openWith({ ...five, findings: [finding("a"), finding("b"), { ...finding("c"), summary }] }, width);
    for (const words of ["a: a new error", "c: a new error", "Connection is not available"]) assert.ok(await isReadable(w, words), words);
    assert.ok((await heightOf(w, "#list")) >= 5 * (await heightOf(w, ".row >> nth=0")));
    await w.close();
  });
}

for (const width of [1366, 1120, 900, 730, 390]) {
  test(`changes: a card shows the beginning and the end of a long cause, cut between words, at ${width} px`, async () => {
    const summary = `Quote failed ← Database ${"connections exhausted ".repeat(9)}after 2000ms`;
    const w = await openWith({ ...quiet, findings: ["a", "b", "c"].map((name) => ({ ...finding(name), summary })) }, width);
    for (const words of ["Database", "after 2000ms"]) assert.ok(await isReadable(w, words), words);
    await w.text("#changes code > :last-child", /^Database( connections| exhausted)* …(connections |exhausted )*after 2000ms$/);
    await w.close();
  });
}

test("changes: a window of 900 px shows the whole title, figures and preceding event of each card, without moving the lines", async () => {
  const event = { service: "checkout", name: "version", value: "2.14.0", at: from };
  const slow = { ...finding("checkout"), kind: "slower", title: "slower for customer=harbor-hotels", slower: { field: "took", percentile: 95, seconds: 9, usual_seconds: 1 } };
  const w = await openWith({ ...quiet, findings: [{ ...finding("postgres"), just_before: [event] }, slow], new_errors: [finding("mail"), finding("post")] }, 900);
  for (const words of ["58 lines, usually 0", "checkout version=2.14.0", "customer=harbor-hotels", "usually 1 s", "mail:"]) assert.ok(await isReadable(w, words), words);
  assert.equal(await w.page.locator("#changes").evaluate((cards) => cards.scrollHeight - cards.clientHeight), 0);
  await w.close();
});

test("changes: a link's findings are requested again with the recipient's token, for the search that the sender examined", async () => {
  mock.holds(...sample);
  for (const name of ["ann", "bob"]) mock.tokens.add(`oklog_${name}`, { name, may: "read" });
  const asked: string[] = [];
  mock.changes = (p, res) => {
    asked.push(`${p.get("q")} ${p.get("against")}`);
    json(res, asked.length === 1 ? five : { ...quiet, findings: [finding("b")] });
  };
  const signIn = async (link: string, name: string) => {
    const w = await Watched.open(browser, link);
    await w.page.getByLabel("Token").fill(`oklog_${name}`);
    await w.page.keyboard.press("Enter");
    await w.text("#count", /^1 line$/);
    return w;
  };
  const sender = await signIn(`${home}?typed=card&compare=1d`, "ann");
  await sender.view("What changed?");
  await sender.page.getByRole("button", { name: "a: a new error" }).click();
  await sender.page.waitForURL(/declined.*changes=/);
  const recipient = await signIn(sender.page.url(), "bob");
  assert.doesNotMatch(await recipient.text("#changes", /b: a new error/), /a: a new error/);
  assert.deepEqual(asked, ["card 1d", "card 1d"]);
  await recipient.text('#changes [aria-current="true"]', /^b: a new error/);
  const entries = await recipient.page.evaluate(() => history.length);
  await recipient.page.locator("#q").press("Enter");
  await recipient.page.waitForURL(sender.page.url());
  assert.equal(await recipient.page.evaluate(() => history.length), entries, "repeating a search adds nothing to the history");
  for (const w of [sender, recipient]) await w.close(/status of 401/);
});

test("changes: Details shows the findings side by side, with aligned labels", async () => {
  const event = { service: "a", name: "version", value: "2", at: from };
  const w = await openWith({ ...five, findings: five.findings.map((f) => ({ ...f, just_before: [event], shared: [event] })) });
  await w.page.getByRole("button", { name: "and 2 more" }).click();
  await w.text("#changes li", /Preceded by:.*In common:.*Meanwhile:/);
  const distinct = (selector: string, side: "x" | "y") =>
    w.page.locator(selector).evaluateAll((all, s) => [all.length, new Set(all.map((e) => e.getBoundingClientRect()[s])).size], side);
  assert.deepEqual(await distinct("#changes li", "y"), [5, 2]);
  assert.deepEqual(await distinct("#changes li:first-child i + span", "x"), [3, 1]);
  await w.close();
});

test("changes: Details keeps a card's related slowdown, and it fits a finding with many related facts beside two others", async () => {
  const brief = (service: string) => ({ ...finding(service), summary: `${service} failed because the upstream server did not respond in time` });
  const slow = (service: string, name: string) => ({ ...brief(service), kind: "slower", title: `slower for ${name}`, slower: {}, name, value: "x" });
  const symptoms = [brief("web"), brief("db"), brief("pay"), slow("api", "path"), brief("mail")];
  const w = await openWith({ ...quiet, findings: [{ ...brief("a"), symptoms }, slow("b", "customer"), brief("c")] });
  await w.text("#changes li:nth-child(2)", /Meanwhile: api: slower for path/);
  await w.page.getByRole("button", { name: "Details" }).click();
  assert.doesNotMatch(await w.text("#changes .in-full li:nth-child(2)", /Meanwhile: api: slower for path/), /api failed/);
  assert.equal(await w.page.locator("#changes ol").evaluate((list) => list.scrollHeight - list.clientHeight), 0);
  await w.close();
});

test("changes: a phone shows when an error began even if its title is long, and it highlights a collapsed card completely", async () => {
  const w = await openWith({ ...quiet, findings: [{ ...finding("checkout-".repeat(9)), summary: "no tea" }] }, 390);
  for (const words of ["since", "no tea"]) assert.ok(await isReadable(w, words), words);

  mock.changes = (_p, res) => json(res, { ...quiet, findings: [finding("a")] });
  await w.page.reload();
  await w.page.getByRole("button", { name: "a: a new error" }).click();
  await w.text('#changes.folded [aria-current="true"]', /^a: a new error/);
  assert.equal(await w.page.locator("#changes li").evaluate((card) => card.clientWidth - card.firstElementChild!.clientWidth), 0);
  await w.close();
});

test("changes: the chip for a finding's pattern shows the message instead of the logger's prefix", async () => {
  const patterns = {
    "<*> ERROR <*> --- [<*>] s.checkout.QuoteController : Request failed id=<*>": /Only … Request failed id=\*/,
    "<*> [main] WARN shop.Mail - not sent": /Only … not sent/,
    "<*> ERROR cannot call shop.Mail - timeout": /Only \* ERROR cannot call shop\.Mail - timeout/,
  };
  const findings = Object.keys(patterns).map((pattern, i) => ({ ...finding(`s${i}`), pattern, show: { search: `_pattern=a${i}`, from, to } }));
  const w = await openWith({ ...quiet, findings });
  for (const [i, chip] of Object.values(patterns).entries()) {
    await w.page.getByRole("button", { name: `s${i}: a new error` }).click();
    await w.text(".chips", chip);
  }
  await w.close();
});

test("changes: minor new errors are listed after the findings, and they rule out the verdict that nothing stands out", async () => {
  const minor = (service: string) => ({ ...finding(service), summary: "not sent ← MailError: no mailbox", show: { search: service, from, to } });
  const w = await openWith({ ...quiet, new_errors: [minor("mail")] });
  assert.doesNotMatch(await w.text("#changes", /New errorsmail: MailError: no mailbox/), /Nothing stands out/);
  await w.page.getByRole("button", { name: "mail: MailError" }).click();
  await mock.receives("q", "mail");

  mock.changes = (_p, res) => json(res, { ...quiet, findings: five.findings.slice(0, 3), new_errors: [minor("mail"), minor("post")] });
  await w.page.goto(home);
  await w.page.getByRole("button", { name: "and 2 more" }).click();
  await w.text("#changes li:last-child", /^Other new errorsmail: not sent.*post: not sent/);
  await w.page.getByRole("button", { name: "post: not sent" }).click();
  await mock.receives("q", "post");
  await w.close();
});

for (const report of [five, quiet]) {
  test(`changes: a phone shows the whole subtitle above ${report.findings.length} findings`, async () => {
    const w = await openWith({ ...report, coarse: true, sampled: true }, 390);
    const isWhole = () => w.page.locator("#changes [role=status]").evaluate((e) =>
      e.scrollHeight <= e.clientHeight && e.getBoundingClientRect().bottom <= document.querySelector("#changes li, #head")!.getBoundingClientRect().top);
    assert.ok(await isWhole());
    if (report === five) await w.page.getByRole("button", { name: "and 2 more" }).click();
    await w.text("#changes [role=status]", /Rare patterns.*are estimates$/);
    assert.ok(await isWhole());
    await w.close();
  });
}

test("changes: the Services tab shows two findings about a service, and the others on request", async () => {
  const w = await openWith(five);
  mock.histogram = (_p, res) => json(res, { from_ms: Date.parse(from), width_ms: 3_600_000, total: 1, counts: [1], by: { values: { "web,error": [1] }, none: [0] } });
  await w.page.getByRole("button", { name: "Services" }).click();
  await w.page.locator("#services").getByRole("button", { name: "and 3 more" }).click();
  await w.text("#services tbody tr:last-child", /^web11(a new error.*?){5}/);
  await w.close();
});

test("changes: the Services tab shows the trend of a busy service's errors on a scale of their own", async () => {
  const w = await openWith(quiet);
  const values = { "web,info": [90_000, 90_000, 90_000], "web,error": [10, 0, 30], "web,fatal": [0, 0, 10] };
  mock.histogram = (_p, res) => json(res, { from_ms: Date.parse(from), width_ms: 1_200_000, total: 1, counts: [1, 1, 1], by: { values, none: [0, 0, 0] } });
  await w.page.getByRole("button", { name: "Services" }).click();
  const bars = w.page.locator("#services .error-trend path");
  assert.deepEqual((await bars.getAttribute("d"))!.match(/(?<=v-)[\d.]+/g), ["4", "16"]);
  assert.ok((await bars.boundingBox())!.height >= 20);
  await w.close();
});

test("changes: in the Services tab, the row of a service without lines opens the lines of its finding", async () => {
  const w = await openWith(five);
  mock.histogram = (_p, res) => json(res, { from_ms: Date.parse(from), width_ms: 3_600_000, total: 1, counts: [1], by: { values: { "web,error": [1] }, none: [0] } });
  await w.page.getByRole("button", { name: "Services" }).click();
  await w.page.locator("#services").getByRole("button", { name: "a", exact: true }).click();
  await w.page.waitForURL(/typed=declined&/);
  assert.equal(new URL(w.page.url()).searchParams.get("extract"), finding("a").show.extract);
  await w.close();
});

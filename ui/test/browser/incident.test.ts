// Tests the web UI during an incident, on three real nodes. Set PICTURES=DIR to generate the first screenshots in
// docs/web-ui.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser, Locator } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Incident, slowCustomer } from "./jobs/incident.ts";
import { take } from "./jobs/picture.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = { skip: program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program", timeout: 90_000 };

let browser: Browser;
let incident: Incident;
const nodes: Oklog[] = [];

const open = (search = "") => Watched.open(browser, nodes[0]!.page + search, { viewport: { width: 1366, height: 768 } });

before(async () => {
  if (!program) return;
  while (nodes.length < 3) nodes.push(await Oklog.start(program, nodes[0]));
  browser = await launch();
  incident = new Incident();
  await incident.sendTo(nodes);
  const w = await open("?q=SeatMap");
  await w.text("#members", /OK3 nodes/);
  await w.close();
});
after(async () => {
  await browser?.close();
  await Promise.all(nodes.map((n) => n.kill()));
});

// Returns the button that contains `words`, after checking that the text is not clipped, covered or scrolled out of
// view.
async function readable(w: Watched, words: string): Promise<Locator> {
  const button = w.page.locator("#changes li button", { hasText: words }).first();
  assert.equal(await button.count(), 1, `${words} in ${await w.page.locator("#changes").innerText()}`);
  const inSight = await button.evaluate((within, wanted) => {
    const texts = document.createTreeWalker(within, NodeFilter.SHOW_TEXT, (node) => Number(node.textContent!.includes(wanted)));
    const text = texts.nextNode()!;
    const range = new Range();
    range.setStart(text, text.textContent!.indexOf(wanted));
    range.setEnd(text, range.startOffset + wanted.length);
    return [...range.getClientRects()].every((r) => document.elementFromPoint(r.right - 1, r.bottom - 3) === text.parentElement);
  }, words);
  assert.ok(inSight, `${words} cannot be read`);
  return button;
}

async function lists(w: Watched, search: RegExp, planted: readonly number[]): Promise<void> {
  await w.page.waitForURL(search);
  await w.text("#count", new RegExp(`^${planted.length} lines$`));
}

test("incident: the three detected changes are visible immediately, and clicking one shows its log lines", options, async () => {
  const w = await open();
  await w.text("#changes", /Compared with/);
  const deployment = await readable(w, "booking version=3.8.0");
  const exception = await readable(w, "SeatMapException");
  await readable(w, "SocketTimeoutException");
  const slowness = await readable(w, `slower for customer=${slowCustomer}`);
  assert.doesNotMatch(await w.page.locator("#changes").innerText(), /sold out|reports|wp-login|1\.2\.1/);
  await take(w.page, "changes");

  await exception.click();
  await lists(w, /_pattern/, incident.exceptions);
  for (const line of await w.lines()) assert.match(line, /Booking failed/);
  await w.page.locator(".row .time").last().click();
  await w.text("#line .cause", /^caused by SocketTimeoutException/);
  await w.text(".version-marks", /^booking 3\.8\.0$/);
  await w.text("#side", /version3\.8\.0/);
  await take(w.page, "finding");

  await slowness.click();
  await lists(w, /customer/, incident.slowBookings);
  for (const line of await w.lines()) assert.ok(line.includes(slowCustomer) && /=\d{4}/.test(line), line);

  await w.page.getByRole("button", { name: "Expand" }).click();
  const answer = w.page.waitForResponse(/store\/query\?.*3\.8\.0/);
  await deployment.click();
  const records = (await (await fetch((await answer).url())).text()).trim().split("\n").slice(0, -1);
  assert.ok(records.length > 0 && records.every((record) => record.includes('"version":"3.8.0"')));
  await w.text("#list", /Seats held/);
  await w.close();
});

test("incident: the first screen gives 55% of its height to the lines, and has at most 33 controls outside the sidebar", options, async () => {
  const w = await open();
  await w.fullBar();
  await w.text("#changes", /Preceded by:/);
  await w.text("#side", /booking/);
  await w.text("#bars", /error/);
  const controls = w.page.locator(":is(button, a, input, select, summary):not(#side *):visible");
  const names = await controls.evaluateAll((all) => all.map((e) => e.ariaLabel ?? e.textContent));
  assert.ok(names.length <= 33, `${names.length}: ${names.join(" | ")}`);
  assert.ok((await w.page.locator("#list").boundingBox())!.height >= 0.55 * 768);
  await w.close();
});

// Returns each row as "name=value share other", starting with the largest difference.
async function differences(w: Watched): Promise<string[]> {
  await w.text(".tab .summary", /compared with/);
  return (await w.page.locator("#differences tbody tr").allInnerTexts()).map((row) => row.replace(/[\s%+−]+/g, " ").trim());
}

test("incident: the comparison view shows that slow requests differ from the others in their customer and path fields", options, async () => {
  const w = await open();
  await w.ask("duration_ms>2500");
  await w.text("#count", new RegExp(`^${incident.slowBookings.length} lines$`));
  await w.page.locator("#tabs").getByRole("button", { name: "What is different?" }).click();
  const rows = (await differences(w)).join("\n");
  assert.match(rows, /^customer=polar-tours 100 [4-7]\npath=\/bookings 100 3\d\n/);
  assert.doesNotMatch(rows, /gateway/, "the fast lines come from there, too");
  await take(w.page, "different");
  await w.page.getByRole("button", { name: "A day earlier" }).click();
  await w.text(".tab .summary", /^“A day earlier” has no lines to compare, so “duration_ms<=2500” is used instead\..* compared with/);
  await w.close();
});

test("incident: the comparison view identifies the new version, whether the user selects errors, a time range or the last hour", options, async () => {
  const w = await open("?typed=service%3Dbooking+level%3Derror&tab=differences");
  assert.match((await differences(w))[0]!, /^version=3\.8\.0 [89]\d [56]\d$/);

  await w.page.goto(`${nodes[0]!.page}?typed=Seats&tab=differences&compare=1h`);
  assert.match((await differences(w))[0]!, /^version=3\.8\.0 6\d 0$/);

  await w.page.goto(`${nodes[0]!.page}?typed=Seats`);
  const { x, y, width } = (await w.page.locator("#bars .pointer").boundingBox())!;
  await w.page.mouse.move(x + 0.5 * width, y + 20);
  await w.page.mouse.down();
  await w.page.mouse.move(x + 0.95 * width, y + 20, { steps: 3 });
  await w.page.mouse.up();
  await w.page.locator("#tabs").getByRole("button", { name: "What is different?" }).click();
  assert.match((await differences(w))[0]!, /^version=3\.8\.0 100 [34]\d$/);
  await w.close();
});

test("incident: the comparison view uses another baseline for a slow customer's lines, and finds the path of their requests", options, async () => {
  const w = await open(`?typed=${encodeURIComponent(`service=booking customer=${slowCustomer} took>2s`)}&window=15m&tab=differences`);
  await w.text(".tab .summary", /^“took<=2s” has no lines to compare, so “All other lines” is used instead\..* compared with/);
  await w.text('.tab [aria-pressed="true"]', /^All other lines$/);
  await w.text("#differences tfoot", /path=\/bookings100 %3\d %/);

  await w.page.goto(`${nodes[0]!.page}?window=1h&tab=differences`);
  await w.text(".tab .summary", /so “The preceding period” is used instead\..* compared with/);
  await w.close();
});

test("incident: the comparison view does not report the service that the search filters on", options, async () => {
  const w = await open(`?typed=${encodeURIComponent(`service_name=booking customer=${slowCustomer} took>2s`)}&window=15m&tab=differences`);
  const rows = (await differences(w)).join("\n");
  assert.match(rows, /^version=3\.8\.0 /m);
  assert.doesNotMatch(rows, /^\w+=booking |^customer=/m);
  await w.close();
});

test("incident: the comparison view hides the fields that restate the search, but not its causes", options, async () => {
  const w = await open();
  const cases: [search: string, hidden: RegExp, shown: RegExp][] = [
    ["status>=500", /^(status|level|msg)=/m, /^path=\/bookings 100/m],
    ["status=502 OR status=409", /^(status|level)=/m, /^path=\/bookings 100/m],
    ["host=booking-0", /^(host|service)=/m, /^version=3\.8\.0/m],
    ["upstream", /^msg=/m, /^status=502 100/m],
    ["level=error -path=/shows", /^level=|^path=\/shows/m, /^path=\/bookings/m],
  ];
  for (const [search, hidden, shown] of cases) {
    await w.page.goto(`${nodes[0]!.page}?typed=${encodeURIComponent(search)}&tab=differences&against=rest`);
    const rows = (await differences(w)).join("\n");
    assert.doesNotMatch(rows, hidden);
    assert.match(rows, shown);
    await w.text(".tab .omitted-fields", /Implied by the search and hidden: \w/);
  }
  await w.close();
});

test("incident: a deployment stays marked if none of its lines match, and under another service's finding that it preceded", options, async () => {
  const w = await open("?typed=version%3D3.7.4");
  await w.text(".version-marks", /^booking 3\.8\.0$/);
  await w.page.goto(nodes[0]!.page);
  await w.page.getByRole("button", { name: "gateway: a new error" }).click();
  await w.page.waitForURL(/_pattern/);
  assert.ok(Date.parse(new URL(w.page.url()).searchParams.get("from")!) < incident.deployed - 4 * 60_000);
  await w.text(".version-marks", /^booking 3\.8\.0$/);
  await w.close();
});

test("incident: a link to a search, a finding or a line shows the findings and the deployment that its sender saw", options, async () => {
  const w = await open();
  await w.text("#changes", /Preceded by:/);
  assert.doesNotMatch(w.page.url(), /changes=/);
  const titles = async (viewer: Watched) => (await viewer.page.locator("#changes .gist b").allTextContents()).sort();
  const findings = await titles(w);
  const showsEvidence = async (link: string) => {
    const recipient = await open(new URL(link).search);
    await recipient.text("#changes", /a new error/);
    assert.deepEqual(await titles(recipient), findings);
    await recipient.text(".version-marks", /^booking 3\.8\.0$/);
    return recipient;
  };
  await w.ask("status>=500");
  await w.page.waitForURL(/status.*changes=/);
  const recipient = await showsEvidence(w.page.url());
  await recipient.page.getByRole("button", { name: "gateway: a new error" }).click();
  await recipient.page.waitForURL(/_pattern.*changes=/);
  assert.match(new URL(recipient.page.url()).searchParams.get("changes")!, /from=\d{4}-.*&to=\d{4}-/, "a finding's link does not move with time");
  const third = await showsEvidence(recipient.page.url());
  assert.equal(await third.page.locator("#q").inputValue(), await recipient.page.locator("#q").inputValue());
  await third.close();
  await recipient.page.goBack();
  await recipient.page.waitForURL(w.page.url());
  await recipient.view("What changed?");
  await recipient.page.waitForURL((url) => !url.searchParams.has("changes"));
  await recipient.close();

  await w.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await w.page.locator(".row .time").last().click();
  await w.page.getByRole("button", { name: "Copy link", exact: true }).click();
  await w.text("#line", /Copied/);
  await (await showsEvidence(await w.page.evaluate(() => navigator.clipboard.readText()))).close();
  await w.close();
});

test("incident: the Services tab lists the failing services first, and leads to a service's lines and findings", options, async () => {
  const w = await open();
  await w.page.locator("#tabs").getByRole("button", { name: "Services" }).click();
  await w.text("#services tbody", /^booking.*a new error.*slower.*gateway.*a new error.*catalog[\d,]+0$/);
  const gateway = w.page.locator("#services tbody tr").nth(1);
  assert.equal(await gateway.locator(".failing").textContent(), String(incident.exceptions.length));
  assert.deepEqual(await gateway.locator(".volume path").evaluateAll((all) => all.map((e) => e.getAttribute("fill"))), ["var(--level-info)", "var(--level-error)"]);
  await w.text(".version-marks", /booking/);
  await take(w.page, "services");
  await gateway.locator(".volume svg").click();
  await w.text("#list", /served/);
  assert.equal(await w.page.locator("#q").inputValue(), "service_name=gateway");
  await w.page.goto(`${nodes[0]!.page}?typed=service_name%3Dbooking&tab=services`);
  await w.page.locator("#services").getByRole("button", { name: "SeatMapException" }).click();
  await lists(w, /_pattern/, incident.exceptions);
  assert.match(await w.page.locator("#q").inputValue(), /^service_name=booking _pattern=\S+$/);
  await w.close();
});

test("incident: a live view that starts from a finding's time range counts the new lines", options, async () => {
  const w = await open(`?q=encore&from=${new Date(incident.deployed).toISOString()}&to=${new Date(incident.now).toISOString()}`);
  await w.fullBar();
  await w.page.locator("#live").click();
  await w.text("#state", /^live$/);
  await nodes[0]!.forward("shows level=warn msg=encore\n");
  await w.text(".legend", /warn 1/);
  await w.close();
});

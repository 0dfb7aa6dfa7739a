// Tests viewing and editing alerts and managed outputs, and creating them from a search.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, ndjson, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock, sample } from "./page.ts";

const minute = 60_000;
const now = Date.now();
const ago = (minutes: number) => new Date(now - minutes * minute).toISOString();
const oom = { question: "q=OutOfMemory&where=env%3Dprod", over: "5m", more_than: 3, by: "host", notify: ["https://hook.example/secret"] };

// Creates an alert that fires for `hosts` hosts, an alert that is not firing, and a failing output.
function fill(hosts: number, more = ""): void {
  const { version } = mock.documents.put("alert", "oom", oom);
  mock.documents.put("alert", "backup", { question: "q=done", over: "24h", fewer_than: 1 });
  const alerts = Array.from({ length: hosts }, (_, i) => ({ by: `web${i}${more}`, state: "firing", since: ago(i + 1), count: 4 + i }));
  const trouble = { state: "retrying", behind_s: 5400, refused: 12, error: `refused <img src=x>${more}`, error_s: 3 };
  mock.documents.running = [
    { kind: "alert", name: "oom", version, state: "running", alerts },
    { kind: "transfer", name: "to-es", to: "es://search:9200/logs", given: 5e6, given_a_second: 231, ...trouble },
  ];
}

// Makes the mock report two lines per minute, counted in the requested time buckets.
function answerLines(): void {
  mock.query = (_p, res) => {
    for (const [name, at] of [["From", ago(60)], ["To", ago(0)]]) res.setHeader(`X-Oklog-${name}`, at!);
    ok(res).end(ndjson({ time: ago(1), line: "<b>OutOfMemory</b>" }));
  };
  mock.histogram = (p, res) => {
    const width = parseInt(p.get("every")!);
    const from = Math.floor(Date.parse(p.get("from")!) / width) * width;
    const counts = Array.from({ length: Math.ceil((Date.parse(p.get("to")!) - from) / width) }, (_, i) => i % 2);
    json(res, { from_ms: from, width_ms: width, total: 60, counts });
  };
}

test("standing: a firing alert is shown at the top of the UI and links to its lines", async () => {
  fill(3);
  answerLines();
  const w = await Watched.open(browser, home + "?q=tea");
  await w.text("#firing", /^oom · web0 firing since [\d:]+ · 4 linesShowand 2 more$/);
  await w.text("#standing", /^3$/);
  await w.page.locator("#firing button").first().click();
  await w.text("dialog .lines-of", /<b>OutOfMemory<\/b>/);
  assert.deepEqual(mock.last().getAll("where"), ["env=prod", "host=web0"]);
  await w.text("dialog small", /more than 3 lines in 5 min · for each host · notifies hook\.example$/);
  await w.page.getByRole("figure", { name: /the threshold is 3/ }).waitFor();
  await w.screenshot("alert");
  await w.page.getByRole("button", { name: "Show these lines in a search" }).click();
  await w.page.waitForURL(/q=OutOfMemory&where=env%3Dprod&where=host%3Dweb0&from=/);
  await w.close();
});

test("standing: the chart of a firing alert marks its start, and shows only the bars since then as firing", async () => {
  const { version } = mock.documents.put("alert", "oom", { ...oom, by: "host,pod,zone" });
  mock.documents.running = [{ kind: "alert", name: "oom", version, state: "running", alerts: [{ by: 'web0,"a,""b""",', state: "firing", since: ago(20), count: 5 }] }];
  answerLines(); // The lines were above the threshold long before the alert began.
  const w = await Watched.open(browser, home + "?q=tea");
  const [since] = /firing since [\d: -]*\d/.exec(await w.text("#firing", /firing since/))!;
  await w.page.locator("#firing button").first().click();
  await w.text(".judged", new RegExp(`${since}.*Yellow bars`));
  const [chart, period, red, yellow] = await Promise.all(["svg", ".alert-period", ".fires", ".earlier"].map((part) => w.page.locator(`.judged ${part}`).boundingBox()));
  const minutePx = chart!.width / 80; // The chart covers twelve windows before the alert, and the 20 minutes since.
  for (const x of [period!.x, red!.x, yellow!.x + yellow!.width]) assert.ok(Math.abs(x - chart!.x - 60 * minutePx) < 2 * minutePx, `${x - chart!.x} px`);
  assert.deepEqual(mock.last("histogram").getAll("where"), ["env=prod", "host=web0", 'pod=a,"b"', '!"zone"']);
  await w.close();
});

test("standing: the chart of an alert on a function has the window that started the alert", async () => {
  const { version } = mock.documents.put("alert", "slow", { question: "q=done", over: "5m", calc: "p95(took)", above: "2" });
  mock.documents.running = [{ kind: "alert", name: "slow", version, state: "running", alerts: [{ state: "firing", since: ago(7), count: 5 }] }];
  const w = await Watched.open(browser, home + "?q=tea");
  const request = w.page.waitForRequest(/store\/calc\?.*calc=p95.*&buckets=/);
  await w.page.locator("#firing button").first().click();
  const asked = new URL((await request).url()).searchParams;
  const [from, to] = [Date.parse(asked.get("from")!), Date.parse(asked.get("to")!)];
  assert.equal((to + 1 - from) / Number(asked.get("buckets")), 5 * minute);
  assert.equal((to - Date.parse(ago(7))) % (5 * minute), 0);
  await w.close();
});

test("standing: the list of alerts and outputs puts firing alerts first, and shows the lag of each managed output", async () => {
  fill(120, "<i>" + "-long".repeat(30));
  mock.documents.missing = ["node 01KAHX4ZFM did not respond"];
  const w = await Watched.open(browser, home, { viewport: { width: 390, height: 800 } });
  await w.text("#standing", /^120$/);
  await w.page.locator("#list").focus();
  await w.page.keyboard.press("a");
  await w.text("dialog", /did not respond.*oom · web0<i>-long.*and 71 more.*to-es/);
  await w.text("dialog table:last-of-type", /90 minretrying231 lines\/s5M lines12/);
  await w.text("dialog table:last-of-type .error", /^3 s ago: refused <img src=x><i>/);
  const [scrollWidth, clientWidth] = await w.page.locator("dialog").evaluate((e) => [e.scrollWidth, e.clientWidth]);
  assert.equal(scrollWidth, clientWidth, "nothing is wider than the window");
  await w.screenshot("standing-phone");
  await w.close();
});

test("standing: the list shows who muted or paused an alert, and until when", async () => {
  fill(1);
  mock.documents.running = [
    { kind: "alert", name: "oom", state: "running", mutes: [{ only: "web0", who: "ann", until: ago(-60) }] },
    { kind: "alert", name: "backup", state: "paused", paused_by: "bob", paused_until: ago(-60) },
  ];
  const w = await Watched.open(browser, home);
  await w.page.locator("#standing").click();
  await w.text("dialog table", /web0 · muted by ann · until .*\d.*paused by bob · until .*\d/);
  await w.close();
});

test("standing: the list shows the mute of one value only beside that value", async () => {
  fill(1);
  const alerts = ["web1", "web10"].map((by) => ({ by, state: "firing", since: ago(5), count: 4 }));
  mock.documents.running = [{ kind: "alert", name: "oom", state: "running", alerts, mutes: [{ only: "host=web1", who: "ann", until: ago(-60) }] }];
  const w = await Watched.open(browser, home);
  await w.page.locator("#standing").click();
  await w.text("dialog table", /muted by ann/);
  assert.deepEqual(await w.page.locator("dialog tr", { hasText: "muted" }).locator(".name").allTextContents(), ["oom · web1"]);
  await w.close();
});

test("standing: a search can be previewed and saved as an alert, using an admin token that is not stored", async () => {
  answerLines();
  mock.tokens.add("oklog_ann", { name: "ann", may: "read" });
  mock.tokens.add("oklog_ops", { name: "ops", may: "admin" });
  const w = await Watched.open(browser, home + "?q=out+of+tea&where=env=prod");
  await w.page.getByLabel("Token").fill("oklog_ann");
  await w.page.keyboard.press("Enter");
  await w.page.getByRole("button", { name: "Alert me" }).click();
  await w.text(".preview", /This alert would have fired once in the 6\d min shown here/);
  assert.equal(await w.page.evaluate(() => (document.activeElement as HTMLInputElement).value), "out-of-tea");
  await w.page.getByLabel("When there are").fill("1000");
  await w.text(".preview", /This alert would not have fired/);
  await w.page.getByLabel("Notify").fill("https://hook.example/x");
  await w.page.getByLabel("Include what changed").check();
  const token = w.page.getByLabel(/admin token/);
  await token.fill("oklog_ann");
  await token.press("Enter");
  await w.text(".refusal", /cannot make this change/);
  await w.screenshot("alert-token");
  await token.fill("oklog_ops");
  await token.press("Enter");
  await w.text("dialog h3", /^out-of-tea$/);
  const made = mock.documents.all.get("alert/out-of-tea")!.document;
  const told = { notify: ["https://hook.example/x"], changes: true, settings: {}, paused: false };
  const rule = { over: "5m", more_than: 1000, fewer_than: null, by: "" };
  assert.deepEqual(made, { question: "q=out+of+tea&where=env%3Dprod&audit=no", ...rule, ...told });
  await w.page.getByRole("button", { name: "Pause" }).click();
  await w.page.getByRole("button", { name: "Until it is resumed" }).click(); // The UI does not ask for the token again.
  await w.page.getByRole("button", { name: "Resume" }).waitFor();
  assert.doesNotMatch(await w.page.evaluate(() => JSON.stringify([localStorage, sessionStorage, document.cookie])), /oklog_/);
  await w.close(/status of 40[13]/);
});

test("standing: a user of single sign-on is told that their groups lack the permission, and can still see Save", async () => {
  answerLines();
  mock.tokens.add("oklog_ops", { name: "ops", may: "admin" });
  mock.tokens.byAddress = { name: "rita", may: "read" };
  const w = await Watched.open(browser, home, { viewport: { width: 1366, height: 768 } });
  await w.page.route("**/-/login", (route) => route.fulfill({ json: { needs_token: true, name: "rita", may: "read", session: true } }));
  await w.page.route("**/-/signin/renew", (route) => route.fulfill({ json: { name: "rita", renew_in_ms: 600_000, expires: 1 } }));
  await w.page.goto(home + "?q=out+of+tea");
  await w.page.getByRole("button", { name: "Alert me" }).click();
  await w.text(".preview", /This alert would have fired/);
  const save = w.page.getByRole("button", { name: "Save", exact: true });
  await save.click();
  await w.text(".refusal", /^Your account's groups do not have permission.*Ask an administrator/);
  const [button, dialog] = [(await save.boundingBox())!, (await w.page.locator("dialog").boundingBox())!];
  assert.ok(button.y + button.height <= dialog.y + dialog.height, "Save is inside the dialog");
  await w.page.getByLabel(/admin token/).fill("oklog_ops");
  await save.click();
  await w.text("dialog h3", /^out-of-tea$/);
  await w.close(/status of 40[13]/);
});

test("standing: the form takes the focus as it appears, and does not take it back from the user", async () => {
  mock.holds(...sample);
  const w = await Watched.open(browser, home + "?q=declined");
  await w.text("#count", /^1 line$/);
  // The first time, the dialog opens before the form's code has loaded. The second time, they appear together.
  for (const opening of ["first", "second"]) {
    await w.page.evaluate(() => {
      new MutationObserver((_, observer) => {
        const field = document.getElementById("standing-to");
        if (!field) return;
        observer.disconnect();
        field.dataset.focusedBefore = document.activeElement?.id;
        field.focus();
      }).observe(document.body, { childList: true, subtree: true });
    });
    await w.page.getByLabel("Download all matching lines").click();
    await w.page.getByRole("button", { name: "Send to an output" }).click();
    await w.text("dialog h3", /^Send to an output$/);
    await w.page.keyboard.type("file:/out");
    const destination = w.page.getByLabel("To", { exact: true });
    assert.equal(await destination.inputValue(), "file:/out", opening);
    assert.equal(await destination.getAttribute("data-focused-before"), "standing-name", opening);
    await w.page.getByRole("button", { name: "Cancel" }).click();
  }
  await w.close();
});

test("standing: conflicting edits to a rule show both versions, and removing an output requires confirmation", async () => {
  mock.holds(...sample);
  const w = await Watched.open(browser, home + "?q=declined");
  await w.text("#count", /^1 line$/);
  await w.page.getByLabel("Download all matching lines").click();
  await w.page.getByRole("button", { name: "Send to an output" }).click();
  await w.page.getByLabel("To", { exact: true }).fill("es://search/logs");
  mock.documents.refusal = "parsing 'to': the index <b> is missing";
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.text(".refusal", /^parsing 'to': the index <b> is missing$/);
  mock.documents.refusal = "";
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.page.getByRole("button", { name: "Edit" }).click();
  const ours = mock.documents.all.get("transfer/declined")!.document;
  mock.documents.put("transfer", "declined", { ...ours, to: "file:/theirs" }, "bob");
  await w.page.getByLabel("To", { exact: true }).fill("file:/mine");
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.text(".conflict", /^bob saved a different version.*TheirsYourstofile:\/theirsfile:\/mine/);
  await w.screenshot("standing-conflict");
  await w.page.getByRole("button", { name: "Overwrite with yours" }).click();
  await w.page.getByRole("button", { name: "Remove …" }).click();
  assert.equal(mock.documents.all.get("transfer/declined")!.document.to, "file:/mine");
  await w.page.getByRole("button", { name: "Remove", exact: true }).click();
  await w.text("dialog", /There are no alerts yet/);
  assert.equal(mock.documents.all.size, 0);
  await w.close(/status of 40[09]/);
});

test("standing: alerts are hidden if the user has access to only some topics, or if the node's version is too old", async () => {
  mock.tokens.add("oklog_ann", { name: "ann", may: "read", topics: ["web"] });
  mock.holds(...sample);
  fill(1);
  const w = await Watched.open(browser, home + "?q=");
  await w.page.getByLabel("Token").fill("oklog_ann");
  const refused = w.page.waitForResponse((r) => r.url().endsWith("/standing") && r.status() === 403);
  await w.page.keyboard.press("Enter");
  await refused;
  await w.text("#count", /^3 lines$/);
  assert.equal(await w.page.locator("#login, #standing, #firing:visible").count(), 0);
  assert.equal(await w.page.getByRole("button", { name: "Alert me" }).count(), 0);
  await w.close(/status of 40[13]/);
});

test("standing: a delayed response does not overwrite the data from a newer response", async () => {
  answerLines();
  mock.documents.put("alert", "oom", oom);
  const w = await Watched.open(browser, home);
  const stale = { documents: [mock.documents.all.get("alert/oom")] };
  let answerLate: (() => Promise<void>) | undefined;
  await w.page.route("**/documents/alert", (r) => void (answerLate = () => r.fulfill({ json: stale })), { times: 1 });
  await w.page.locator("#standing").click();
  await w.page.getByRole("button", { name: "oom" }).click();
  while (!answerLate) await w.page.waitForTimeout(20);
  mock.documents.put("alert", "oom", { ...oom, more_than: 9 });
  await w.text("dialog small", /^more than 9 lines/);
  await answerLate();
  await w.page.waitForTimeout(300);
  assert.match(await w.text("dialog small", /^more than/), /^more than 9 lines/);
  await w.close();
});

test("standing: an error rate alert has working hours in the browser's zone, and a refusal is shown with its reason", async () => {
  answerLines();
  mock.calc = (_p, res) => void res.writeHead(409).end("node n2 runs an older version");
  const w = await Watched.open(browser, home + "?q=&tab=numbers");
  await w.page.getByRole("button", { name: "Error rate" }).click();
  await w.text(".shortcoming", /n2 runs an older version/);
  assert.equal(mock.last("calc").get("calc"), "percent(level>=error),count(level>=error)");
  await w.page.getByRole("button", { name: "Alert me" }).click();
  await w.page.locator("#standing-name").fill("errors");
  await w.page.locator("#standing-lines").fill("5");
  await w.page.getByLabel("Minimum lines").fill("20");
  await w.page.getByLabel("Working hours").fill("Mon-Fri 08:00-20:00");
  await w.text(".preview", /n2 runs an older version/);
  await w.screenshot("rate-form");
  mock.documents.running = [{ kind: "alert", name: "errors", state: "running", hours_begin: "2020-01-06T07:00:00Z" }];
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.text("dialog", /percent\(level>=error\) above 5% over 5 min · with at least 20 lines · during Mon-Fri 08:00-20:00 \(Europe\/Berlin\)/);
  await w.page.locator("dialog .back").click();
  await w.text("dialog table", /working hours begin at 2020-01-06 08:00/);
  await w.close(/409/);
});

test("standing: working hours are not sent to an older node", async () => {
  answerLines();
  mock.documents.supportsHours = false;
  const w = await Watched.open(browser, home + "?q=tea");
  await w.page.getByRole("button", { name: "Alert me" }).click();
  await w.page.getByLabel("Working hours").fill("08:00-20:00");
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.text(".refusal", /older version that does not support working hours/);
  assert.equal(mock.documents.all.size, 0);
  await w.close();
});

// Follows the links of real notifications, which a real node sends to a webhook, on a screen the size of a phone's.

import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { Browser, BrowserContextOptions } from "playwright-core";
import { Audit } from "./axe.ts";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = { skip: !program && "OKLOG_BIN is not set" };
const upright = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const sideways = { ...upright, viewport: { width: 844, height: 390 } };
const hourMs = 3_600_000;

interface Notification {
  name: string;
  state: string;
  by?: Record<string, string>;
  link: string;
}

let browser: Browser;
let node: Oklog;
let dir: string;
let backupAt: number;
const received: Notification[] = [];
const receiver = createServer((req, res) => {
  void json(req).then((body) => {
    received.push(body as Notification);
    res.writeHead(204).end();
  });
});

async function command(target: Oklog, token: string, ...words: string[]): Promise<string> {
  const env = { ...process.env, ...(token && { OKLOG_TOKEN: token }) };
  return (await promisify(execFile)(program!, ["alert", ...words, "-store", target.api], { env })).stdout;
}
const alert = (...words: string[]) => command(node, "", ...words);
const hook = () => `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
const addRule = (name: string, ...flags: string[]) => alert("add", name, ...flags, "-notify", hook());

async function push(service: string, lines: readonly string[], end = Date.now()): Promise<void> {
  const values = lines.map((line, i) => [`${end - 10 * (lines.length - 1 - i)}000000`, line]);
  const body = JSON.stringify({ streams: [{ stream: { service }, values }] });
  const response = await fetch(`http://${node.api}/loki/api/v1/push`, { method: "POST", headers: { "Content-Type": "application/json" }, body });
  assert.ok(response.ok);
}

async function linkOf(name: string, value?: string, state = "firing"): Promise<string> {
  for (const deadline = Date.now() + 60_000; Date.now() < deadline; await sleep(50)) {
    const found = received.find((n) => n.name === name && n.state === state && (!value || Object.values(n.by ?? {}).includes(value)));
    if (found) return found.link;
  }
  assert.fail(`${name} sent no notification`);
}

async function ruleDocument(name: string): Promise<{ mutes?: { only?: string; until: string }[]; paused: boolean; paused_until?: string }> {
  const response = await fetch(`http://${node.api}/documents/alert/${name}`);
  return ((await response.json()) as { document: Awaited<ReturnType<typeof ruleDocument>> }).document;
}
const hoursUntil = (time = "") => Math.round((Date.parse(time) - Date.now()) / hourMs);
const mutesOf = async (name: string) => (await ruleDocument(name)).mutes?.map((m) => [m.only, hoursUntil(m.until)]);

const open = (link: string, screen: BrowserContextOptions = upright) => Watched.open(browser, link, screen);
const press = (w: Watched, name: string, within = "#alert") => w.page.locator(within).getByRole("button", { name, exact: true }).click();
const withoutAlert = (link: string) => link.replace(/&alert=.*/, "");
const oddService = "till <b>&ü";

before(async () => {
  if (!program) return;
  dir = mkdtempSync(join(tmpdir(), "oklog-alert-link-"));
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  [node, browser] = await Promise.all([Oklog.start(program), launch()]);
  const sales = Array.from({ length: 90 }, (_, i) =>
    i < 30 ? `level=error status=502 took=3.5s msg="sale ${i} was declined"` : `level=info status=200 took=20ms msg="sale ${i} was paid"`,
  );
  for (const service of ["checkout", oddService]) await push(service, sales, Date.now() - 20_000);
  backupAt = Date.now() - 20 * 60_000;
  await push("db", ["backup done"], backupAt);
  await push("kiln", ["kiln is warm"], Date.now() - 30 * hourMs);
  await addRule("odd", "-q", "kiln", "-new", "7d");
  writeFileSync(join(dir, "list"), "sale 7 was declined\nnever seen\n");
  await addRule("watched", "-list", join(dir, "list"), "-by", "service", "-over", "10m");
  const calc = ["-q", "sale", "-over", "10m", "-delay", "1s", "-calc"];
  await addRule("error-rate", ...calc, "percent(level>=error)", "-above", "5%", "-by", "service");
  await addRule("success-rate", ...calc, "percent(status<500)", "-below", "99%");
  await addRule("slow", ...calc, "p95(took)", "-above", "2");
  await addRule("backup", "-q", "backup done", "-over", "5m", "-delay", "1s", "-fewer-than", "1");
  for (const name of ["declined", "declined-too"]) await addRule(name, "-q", "declined", "-over", "10m", "-more-than", "0");
});
after(async () => {
  await browser?.close();
  await node?.stop();
  receiver.close();
  if (dir) rmSync(dir, { recursive: true });
});

for (const [posture, screen] of Object.entries({ upright, sideways })) {
  test(`alert link: on a phone held ${posture}, the link shows the failing lines, and one value can be muted`, options, async () => {
    const w = await open(await linkOf("error-rate", oddService), screen);
    await w.text("#alert", /^error-rate · till <b>&üStill firing since [\d: -]+ · 33\.33% \(30 of 90\)/);
    await w.text("#count", /^30 lines$/);
    assert.deepEqual((await w.lines()).filter((line) => !line.includes("declined")), []);
    assert.equal(await w.page.locator("#firing:visible").count(), 0);
    assert.equal(await w.page.locator("#alert button").first().textContent(), "Mute");
    await w.screenshot(`alert-link-${posture}`);

    await press(w, "Mute");
    await w.page.waitForFunction(() => (history.state as { dialog?: string }).dialog);
    await w.page.goBack();
    await w.page.locator("#alert fieldset").waitFor({ state: "detached" });
    await press(w, "Mute");
    for (const target of await w.page.locator("#alert :is(button, label)").all()) {
      const { x, y, width, height } = (await target.boundingBox())!;
      assert.ok(width >= 44 && height >= 44, `${await target.textContent()} is large enough to tap`);
      assert.ok(x >= 0 && x + width <= screen.viewport.width && y + height <= screen.viewport.height, `${await target.textContent()} is on screen`);
    }
    const audit = new Audit(w, `alert-link-${posture}`);
    await audit.check("mute", "#alert");
    audit.assertClean();
    // Saving a mute restarts the rule, which must not look like a recovery.
    const states = await w.page.locator("#alert p").first().evaluateHandle((state) => {
      const texts: string[] = [];
      new MutationObserver(() => texts.push(state.textContent ?? "")).observe(state, { characterData: true, childList: true, subtree: true });
      return texts;
    });
    await press(w, "4 hours");
    await w.text("#alert", /Still firing.*till <b>&ü · muted by .* · until/);
    assert.deepEqual(await mutesOf("error-rate"), [[oddService, 4]]);
    assert.doesNotMatch((await states.jsonValue()).join(), /Resolved/);
    await w.screenshot(`alert-link-${posture}-muted`);

    await press(w, "Refresh"); // The link's range has not ended yet, so it is shown only until now.
    await w.page.waitForURL((url) => !url.searchParams.has("to"));
    await w.page.reload();
    await w.text("#alert", /^error-rate · till <b>&üStill firing/);
    await press(w, "Unmute");
    await w.text("#alert .holds", /^$/);
    assert.equal(await mutesOf("error-rate"), undefined);
    await w.close();
  });
}

test("alert link: the rule's page lists the failing lines, and can mute, test and pause the rule", options, async () => {
  const w = await open(await linkOf("error-rate", "checkout"));
  await press(w, "Details");
  assert.doesNotMatch(await w.text("dialog .lines-of", /declined/), /paid/);
  assert.deepEqual(await w.page.locator("dialog .rule-actions button").allTextContents(), ["Mute", "Send a test", "Pause", "Edit", "Remove …"]);
  await press(w, "Mute", "dialog");
  await w.page.getByLabel("The whole rule").check();
  await alert("mute", "error-rate", "-for", "2h", "-only", "other"); // This concurrent change must survive.
  await press(w, "1 day", "dialog");
  await w.text("dialog", /other · muted by.*muted by/);
  assert.deepEqual(await mutesOf("error-rate"), [["other", 2], [undefined, 24]]);
  await press(w, "Unmute", "dialog");
  await press(w, "All of them", "dialog");
  await w.page.locator("dialog").getByRole("button", { name: "Unmute" }).waitFor({ state: "detached" });

  await press(w, "Send a test", "dialog");
  await w.text("dialog .deliveries", /accepted the test\.$/);
  await press(w, "Pause", "dialog");
  await w.screenshot("alert-link-rule");
  assert.equal((await ruleDocument("error-rate")).paused, false);
  await press(w, "1 hour", "dialog");
  await w.text("#alert", /The rule is paused.*paused by .* · until/);
  assert.equal(hoursUntil((await ruleDocument("error-rate")).paused_until), 1);
  await press(w, "Resume", "dialog");
  await press(w, "Show these lines in a search", "dialog");
  await w.page.waitForURL((url) => !url.searchParams.has("to"));
  await w.text("#count", /^30 lines$/);
  await w.text("#alert", /^error-rate · checkout/);

  await w.page.goto(await linkOf("error-rate (test)"));
  await w.text("#alert", /^error-rateThis notification was only a test\./);
  await w.close(/status of 409/);
});

test("alert link: a low success rate and a slow percentile lead to the lines that broke the limit", options, async () => {
  const w = await open(await linkOf("success-rate"));
  await w.text("#alert", /^success-rateStill firing/);
  await w.text("#count", /^60 lines$/);
  await w.page.goto(await linkOf("slow"));
  assert.doesNotMatch(await w.text("#alert .lines-of", /took=3\.5s/), /paid/);
  await w.screenshot("alert-link-slow");
  await press(w, "Show the lines that caused it");
  await w.text("#count", /^60 lines$/);
  await w.close();
});

test("alert link: an alert on missing lines says since when nothing has arrived, and reports late lines", options, async () => {
  const w = await open(await linkOf("backup"), { ...upright, timezoneId: "UTC" });
  const silence = new RegExp(`No matching lines have arrived since [\\d -]*${new Date(backupAt).toISOString().slice(11, 19)}\\.`);
  await w.text("#alert", silence);
  await w.text(".empty", silence);
  await w.screenshot("alert-link-silence");
  await push("db", ["backup done"], Date.now() - 8 * 60_000);
  await w.page.getByText("This rule has 1 problem").click();
  await w.text("#alert .rule-problems", /The rule ignored 1 line that arrived up to 8 min late\./);
  await w.screenshot("alert-link-late");
  await press(w, "Show lines");
  await w.text("#count", /^1 line$/);
  await w.close();
});

test("alert link: the links of a list's entry and of a new pattern open their alerts", options, async () => {
  const w = await open(await linkOf("watched", "checkout"));
  await w.text("#alert", /^watched · sale 7 was declined, checkoutStill firing/);
  await w.text("#count", /^1 line$/);
  await press(w, "Mute");
  await press(w, "1 hour");
  await w.text("#alert .holds", /^sale 7 was declined, checkout · muted/);
  await w.page.goto(withoutAlert(await linkOf("watched", "checkout")));
  await w.text("#alert h2", /^watched · sale 7 was declined, checkout$/);
  await push("kiln", ["the door of the kiln has cracked"]);
  await w.page.goto(await linkOf("odd"));
  await w.text("#alert", /^oddStill firing since .* 1 new pattern.*the door of the kiln has cracked/);
  await w.screenshot("alert-link-pattern");
  await w.close();
});

test("alert link: the link of a resolved alert or a removed rule still shows its lines", options, async () => {
  await addRule("blip", "-q", "blip", "-over", "2s", "-delay", "1s", "-more-than", "0");
  await push("db", ["blip"]);
  const w = await open(await linkOf("blip", undefined, "resolved"));
  await w.text("#alert", /^blipResolved\. This alert is no longer firing\./);
  const ended = new URL(w.page.url());
  ended.searchParams.set("to", new Date(Date.now() - 1).toISOString());
  await w.page.goto(ended.href);
  await press(w, "Extend to now");
  await w.page.waitForURL((url) => !url.searchParams.has("to"));
  await alert("remove", "blip");
  await w.text("#alert", /^blipThis rule has been removed\./);
  await w.page.goto(await linkOf("blip"));
  await w.text("#alert", /^blipThis rule has been removed\./);
  await w.text("#count", /^1 line$/);
  assert.equal(await w.page.getByRole("button", { name: "Mute" }).count(), 0);
  await w.page.goto(withoutAlert(await linkOf("blip")));
  await w.text("#alert", /^This link matches no current alert rule/);
  assert.equal(await w.page.locator("#firing:visible").count(), 0);
  await w.close();
});

test("alert link: a link from an earlier version is matched to its alert, or asks if several rules match", options, async () => {
  const w = await open(withoutAlert(await linkOf("error-rate", oddService)));
  await w.text("#alert", /^error-rate · till <b>&ü/);
  for (const name of ["slow", "backup"]) {
    await w.page.goto(withoutAlert(await linkOf(name)));
    await w.text("#alert h2", new RegExp(`^${name}$`));
  }
  await w.page.goto(withoutAlert(await linkOf("declined")));
  await w.text("#alert", /matches several rules.*declineddeclined-too$/);
  await press(w, "declined");
  await w.text("#alert", /^declinedStill firing/);
  await press(w, "Close the alert");
  await w.page.locator("#alert").waitFor({ state: "detached" });
  await w.close();
});

test("alert link: a reader is told which permission muting requires, and can then use a token that has it", options, async () => {
  const access = join(dir, "access");
  const everyone = "everyone admin * open\n";
  writeFileSync(access, everyone, { mode: 0o600 });
  const [writer, reader, onCall, admin] = ["write", "read", "alert", "admin"].map((may) =>
    execFileSync(program!, ["token", `may-${may}`, "-may", may, ...(may === "alert" ? ["-topics", "web"] : []), "-add", access], { encoding: "utf8" }).trim(),
  ) as [string, string, string, string];
  writeFileSync(access, readFileSync(access, "utf8").replace(everyone, ""));
  const restricted = await Oklog.start(program!, undefined, ["-access", access]);
  try {
    await command(restricted, admin, "allow", "team", "-notify", hook(), "-topic", "web");
    await command(restricted, onCall, "add", "burnt", "-q", "burnt", "-more-than", "0", "-notify", "team");
    await restricted.forward("web the tea is burnt\n", writer);
    const w = await open(await linkOf("burnt"));
    await w.page.locator("#token").fill(reader);
    await w.page.keyboard.press("Enter");
    await w.text("#alert", /^burntStill firing/);
    await press(w, "Mute");
    await press(w, "1 hour");
    await w.text("#alert", /requires an admin token.*“alert” permission also works/);
    await w.screenshot("alert-link-permission");
    await w.page.locator("#admin").fill(onCall);
    await press(w, "Continue");
    await w.text("#alert .holds", /^muted by may-alert/);
    await w.close(/status of 40[13]/);
  } finally {
    await restricted.stop();
  }
});

// Checks that axe-core finds no critical or serious violation on any screen. Each test runs on a laptop in English and
// on a phone in Chinese. Screens that need realistic data use a real node, and the others use the mock.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, before, test } from "node:test";
import type { BrowserContextOptions, Locator } from "playwright-core";
import "../../src/words/panels_zh.ts";
import { zh } from "../../src/words/zh.ts";
import { Audit } from "./axe.ts";
import { Watched } from "./chromium.ts";
import { Incident } from "./jobs/incident.ts";
import { Oklog } from "./oklog.ts";
import { browser, home, mock, sample } from "./page.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";
const devices: Record<string, BrowserContextOptions> = {
  laptop: { viewport: { width: 1366, height: 768 }, locale: "en-GB" },
  phone: { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: "zh-CN" },
};

class Tour extends Audit {
  constructor(
    readonly watched: Watched,
    readonly device: string,
  ) {
    super(watched, device, device === "laptop"); // Dialogs and menus have the same colours on a phone.
  }

  t(english: string): string {
    return devices[this.device]!.locale === "zh-CN" ? zh[english]! : english;
  }
  at(selector: string): Locator {
    return this.watched.page.locator(selector).first();
  }
  // Clicks the first visible button whose text begins with `english` in the current language.
  async click(english: string, within = "body"): Promise<void> {
    await this.at(within).locator("button:visible", { hasText: new RegExp(`^\\W*${this.t(english).replace("?", ".")}`) }).first().click();
  }
  // Waits for the selector `ready`, and checks the screen.
  async see(screen: string, ready: string, within?: string): Promise<void> {
    await this.at(ready).waitFor({ state: "attached" });
    await this.check(screen, within);
  }
  dialog(screen: string, ready: string): Promise<void> {
    return this.see(screen, `dialog ${ready}`, "dialog");
  }
  // Opens a dialog with its keyboard shortcut, after closing any other dialog.
  async shortcut(key: string): Promise<void> {
    if (await this.at("dialog").count()) await this.at("dialog .close").click();
    await this.at("#list").press(key);
  }
  async menu(screen: string, details: string, ready: string): Promise<void> {
    await this.at(`${details} > summary`).click();
    await this.see(screen, `${details}[open] ${ready}`, `${details}[open]`);
    await this.at(`${details}[open] > summary`).press("Escape");
  }
}

function tour(title: string, address: () => string | Promise<string>, visit: (t: Tour) => Promise<void>, needsNode = false): void {
  for (const [device, options] of Object.entries(devices)) {
    test(`accessibility: there are no violations in ${title} on a ${device}`, { skip: needsNode && skip }, async () => {
      const t = new Tour(await Watched.open(browser, await address(), { ...options, reducedMotion: "reduce" }), device);
      await visit(t);
      await t.watched.close(/status of 40[13]/);
      t.assertClean();
    });
  }
}

let node: Oklog;
let empty: Oklog;
before(async () => {
  if (!program) return;
  const quickly = ["-ingest.segment-flush-age", "100ms", "-store.segment-target-age", "100ms"];
  [node, empty] = await Promise.all([Oklog.start(program, undefined, quickly), Oklog.start(program)]);
  await new Incident().sendTo([node]);
  // The retention dialog lists a topic only after its lines have reached the store.
  const topics = () => execFileSync(program, ["keep", "-store", node.api], { encoding: "utf8" });
  for (let n = 0; !/^default\b/m.test(topics()); n++) assert.ok(n < 2000, "the store has the lines");
});
after(() => Promise.all([node?.kill(), empty?.kill()]));

tour("the first screen and its menus", () => node.page, async (t) => {
  await t.watched.fullBar();
  for (const part of ["#changes li button", "#bars .pointer", ...(t.device === "laptop" ? ["#side .value"] : [])]) await t.at(part).waitFor();
  await t.see("first screen", ".row");
  await t.menu("view menu", "#head .menu:not(:has(a))", ".choice");
  await t.menu("download menu", "#head .menu:has(a)", "a");
  await t.menu("chart menu", "#bars .menu", "button");
  await t.at("#changes .details").click();
  await t.check("details of the changes", "#changes");
  await t.at("#changes .details").click();
  await t.at("#q").press("Tab");
  await t.see("skip button", "#skip:focus", "#skip");
  await t.at("#q").pressSequentially("cus");
  await t.see("suggestions", "#completions li", "#search");
  await t.at("#q").fill("");
  await t.at("#changes li button").click();
  await t.see("collapsed cards", "#changes .fold", "#changes");
  await t.watched.page.goBack();
  if (t.device === "phone") await t.at("#fold").click();
  await t.at("#range").selectOption("absolute");
  await t.see("custom range", "#from", "#search");
  await t.menu("saved searches", "#search > .menu", ".saved-searches");
  if (t.device === "phone") await t.click("Fields");
  await t.at("#side details:not([open]) summary:has-text('duration_ms')").click();
  await t.see("fields", "#side details[open]:has-text('duration_ms') .value", "#side");
}, true);

tour("a search and an opened line", () => `${node.page}?typed=SeatMap+level%3Derror&column=version`, async (t) => {
  await t.at(".thrown").waitFor();
  await t.menu("chip menu", ".chip .menu", ".choice");
  await t.at("#list").press("ArrowDown");
  await t.at("#list").press("Enter");
  await t.see("opened line", ".panel .fields");
  await t.click("Surrounding lines");
  await t.see("surrounding lines", ".near ~ .near .one", ".lines");
  await t.at(".headings :nth-last-child(2) .sort").click();
  await t.at(".sorted ~ #list .thrown").waitFor();
  await t.at(".thrown").evaluate((e) => getSelection()!.selectAllChildren(e));
  await t.see("sorted lines", "#selection", ".lines");
  await t.at("#head .menu:not(:has(a)) summary").click();
  await t.click("Query plan");
  await t.dialog("query plan", "h3");
  await t.at("dialog .close").click();
  await t.watched.ask("levle=error");
  await t.watched.text("header", /levle.*level/);
  await t.see("no matches", ".empty");
}, true);

tour("the tabs and a dashboard", () => `${node.page}?typed=level%3Derror&tab=patterns`, async (t) => {
  await t.at(".patterns .narrowing [aria-expanded]").click();
  await t.see("patterns", ".pattern-lines li", ".results");
  await t.at(".patterns .narrowing button:nth-last-child(2)").click();
  await t.dialog("drop rule", ".preview p");
  await t.at("dialog .close").click();
  await t.at("#tabs button:nth-of-type(2)").click();
  await t.see("services", "#services tbody tr", ".tab");
  await t.at("#tabs button:nth-of-type(5)").click();
  await t.see("differences", "#differences tbody tr", ".tab");
  await t.watched.page.goto(`${node.page}?typed=served&tab=numbers&field=duration_ms`);
  await t.see("ungrouped numbers", ".numbers tbody tr", ".tab");
  await t.watched.page.goto(`${node.page}?typed=served&tab=numbers&field=duration_ms&by=path`);
  await t.see("numbers", ".curves canvas", ".tab");
  await t.at("#pin").click();
  await t.dialog("pin", ".main:enabled");
  for (const box of await t.at("dialog").getByRole("checkbox").all()) await box.check();
  for (const dashboards of await t.watched.page.locator("dialog select").all()) await dashboards.selectOption(""); // Create a new one.
  await t.at("dialog input[type=text]").fill(t.device);
  await t.at("dialog .main").click();
  for (const part of [".tile .patterns", ".tile .few-lines li", ".tile .figures b"]) await t.at(part).waitFor();
  await t.see("dashboard", ".tile canvas");
  await t.click("Edit");
  await t.see("dashboard being edited", ".tile-tools", ".board-head, .tile-tools");
  await t.at(".tile-tools .edit").click();
  await t.see("panel being edited", "#tile-editor", "#tile-editor");
  await t.shortcut("b");
  await t.click("Edit", "dialog");
  await t.dialog("saved items", ".editor .history");
}, true);

tour("the health, retention and settings dialogs", () => `${node.page}?typed=wp-login`, async (t) => {
  await t.watched.fullBar();
  await t.shortcut("h");
  await t.dialog("health", ".nodes");
  await t.click("Retention by topic");
  await t.dialog("retention", "tbody button");
  await t.at("dialog tbody button").click();
  await t.at("dialog").getByLabel(t.t("On disk")).fill("1d");
  await t.dialog("retention form", ".preview p");
  await t.shortcut("s");
  await t.dialog("settings", ".settings");
  await t.shortcut("?");
  await t.dialog("shortcuts", "kbd");
}, true);

tour("the welcome screen", () => empty.page, (t) => t.see("welcome", "#welcome code"), true);

tour("the sign-in form", () => (mock.tokens.add("oklog_ann", { name: "ann", may: "read" }), home), async (t) => {
  await t.at("#token").fill("wrong");
  await t.at("#token").press("Enter");
  await t.see("sign-in", "#token[aria-invalid=true]");
});

// Makes the mock hold lines that use every colour, and one that is too long for its box and has too many fields.
function unusualLines(): string {
  const colours = [1, 2, 31, 32, 33, 34, 35, 36].map((code) => `\x1b[${code}mcolour ${code}\x1b[0m`).join(" ");
  const fields = Object.fromEntries(Array.from({ length: 600 }, (_, i) => [`tea_${i}`, i]));
  mock.holds({ line: JSON.stringify(fields) }, ...["fatal", "warn", "debug"].map((level) => ({ line: `${colours} \x07`, fields: { level } })));
  return `${home}?q=`;
}

tour("coloured and very long lines", unusualLines, async (t) => {
  await t.see("coloured lines", ".ansi", ".lines");
  await t.at(".row .time").click();
  await t.see("long line", ".many tr", ".lines");
});

// Makes the mock report a node that is down, firing alerts and a failing output.
function troubled(): string {
  mock.holds(...sample);
  const status = { ...(mock.status as object), attention: ["node n3 is down. If its disk is permanently lost, run `oklog forget n3`"] };
  mock.status = { ...status, nodes: [{ name: "n1", state: "alive", status }, { name: "n3", state: "dead", status: null, error: "it is dead" }] };
  const { version } = mock.documents.put("alert", "cards", { question: "q=declined", over: "5m", more_than: 3, by: "host" });
  mock.documents.put("transfer", "archive", { question: "q=", to: "es://search:9200/logs" });
  const alerts = ["web1", "web2"].map((by) => ({ by, state: "firing", since: new Date().toISOString(), count: 4 }));
  mock.documents.running = [
    { kind: "alert", name: "cards", version, state: "running", alerts },
    { kind: "transfer", name: "archive", to: "es://search:9200/logs", state: "retrying", behind_s: 5400, refused: 12, error: "timeout" },
  ];
  return home;
}

tour("the banners, alerts and outputs", troubled, async (t) => {
  await t.watched.text("#standing", /2/);
  await t.watched.text("header", /n3|web1/);
  await t.see("banner", ".row");
  await t.at("#expand").click();
  await t.check("expanded banner", "header");
  await t.shortcut("h");
  await t.dialog("health with problems", ".nodes");
  await t.shortcut("a");
  await t.dialog("alerts", ".name");
  await t.at("dialog .name").click();
  await t.dialog("alert", ".judged");
  await t.click("Edit", "dialog");
  await t.dialog("alert form", ".standing-form .preview p");
  await t.at("dialog .back").click();
  await t.at("dialog .name:has-text('archive')").click();
  await t.dialog("output", ".decide");
  await t.click("Edit", "dialog");
  await t.dialog("output form", ".standing-form");
  await t.at("dialog .close").click();
  await t.watched.page.goto(`${home}?q=&live=true`);
  await t.see("live view", "#pause");
});

function withAgents(): string {
  mock.agents.all = [
    { id: "web1-3f2a", host: "web1", tags: ["web"], error: "/var/log/nginx/access.log: permission denied" },
    { id: "web2-3f2a", host: "web2", tags: ["web"] },
    { id: "db1-3f2a", host: "db1", tags: ["db"], state: "lost" },
  ];
  mock.documents.put("input", "nginx", { path: ["/var/log/nginx/*.log"], topic: "web", tags: ["web"] });
  return `${home}#agents`;
}

tour("the agents panel", withAgents, async (t) => {
  await t.at(".agents-table .all input").check();
  await t.dialog("machines", ".actions");
  await t.at(".agents-table .all .of-machine:has-text('web1')").click();
  await t.dialog("machine", ".nodes");
  await t.click("Tags", "dialog");
  await t.dialog("tags", ".agents-table .all .line");
  await t.click("Inputs", "dialog");
  await t.dialog("inputs", ".agents-table .all :text('nginx')");
  await t.at("dialog").getByText("nginx", { exact: true }).click();
  await t.dialog("input", "h3");
  await t.click("Edit", "dialog");
  await t.at("#agents-topic").fill("nginx");
  await t.dialog("input form", ".reach");
  await t.click("Continue", "dialog");
  await t.dialog("proposed change", ".differences");
  await t.click("Save", "dialog");
  await t.dialog("saved change", ".following progress");
});

test("accessibility: one or two key presses lead from the search box to the lines, even with banners and cards", { skip }, async () => {
  const w = await Watched.open(browser, `${node.page}?typed=wp-login`, devices.laptop);
  await w.page.route("**/-/status*", (r) => r.fulfill({ json: { members: { alive: 1 }, attention: ["the disk is almost full"] } }));
  await w.page.goto(node.page);
  await w.text("header", /disk is almost full/);
  await w.text("#changes", /SeatMapException/);
  await w.text("#list", /served/);
  const isOnLine = () => w.page.locator('#list:focus [aria-selected="true"]').waitFor();
  const button = w.page.locator("#skip");
  assert.equal(await button.isVisible(), false);
  await w.page.locator("#q").press("Tab");
  assert.ok(await button.evaluate((e) => {
    const { x, y, width, height } = e.getBoundingClientRect();
    return e.matches(":focus") && width >= e.scrollWidth && document.elementFromPoint(x + width / 2, y + height / 2) === e;
  }), "the next tab stop is a readable button that leads to the lines");
  await w.page.keyboard.press("Enter");
  await isOnLine();
  await w.page.locator("#q").press("ArrowDown");
  await isOnLine();
  await w.page.keyboard.press("ArrowRight");
  await w.page.locator('[aria-selected="true"][aria-expanded="true"]').waitFor();
  await w.page.keyboard.press("ArrowLeft");
  await w.page.locator('[aria-selected="true"][aria-expanded="false"]').waitFor();
  await w.close();
});

test("accessibility: a violation is reported, even if it occurs only in the dark theme", async () => {
  const w = await Watched.open(browser, home);
  await w.page.locator("#query").evaluate((e) => (e.style.cssText = "background: #222; color: light-dark(#fff, #333)"));
  const audit = new Audit(w, "planted");
  await audit.check("search bar", "#query");
  assert.throws(() => audit.assertClean(), { message: /^search bar \(dark\): color-contrast/ });
  await w.close();
});

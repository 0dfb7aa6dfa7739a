// Tests the history and the focus around dialogs, the messages about exceptions, and the ways to share and to find things.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock, sample } from "./page.ts";

const button = (w: Watched, name: string) => w.page.getByRole("button", { name, exact: true });
const queries = () => mock.asked.filter((a) => a.path === "/store/query").length;
const closed = (w: Watched) => w.page.locator("dialog").waitFor({ state: "detached" });
const focused = (w: Watched) => w.page.evaluate(() => document.activeElement!.id || document.activeElement!.textContent);
const leftDialogEntry = (w: Watched) => w.page.waitForFunction(() => !(history.state as { dialog?: string }).dialog);

// Opens the UI with two searches in its history. The first finds three lines, and the second finds one.
async function afterTwoSearches(): Promise<Watched> {
  mock.holds(...sample);
  const w = await Watched.open(browser, home + "?q=&window=1h");
  await w.text("#count", /^3 lines$/);
  await w.ask("declined");
  await w.text("#count", /^1 line$/);
  return w;
}

async function openFromMenu(w: Watched, name: string): Promise<void> {
  await w.page.getByLabel("Manage", { exact: true }).click();
  await button(w, name).click();
}

// Serves the retention of one topic, and returns the changes that have been saved.
function serveRetention(): string[] {
  const saved: string[] = [];
  mock.others.set("/-/keep", (p, res, { method }) => {
    if (method !== "GET") saved.push(p.get("disk")!);
    json(res, { default: { disk_s: 86_400 }, topics: [{ topic: "web" }] });
  });
  mock.others.set("/-/keep/plan", (p, res) => json(res, { objections: p.get("disk") === "1h" ? [{ text: "an alert needs them" }] : [] }));
  mock.others.set("/-/drop", (_p, res, { method }) => {
    if (method !== "GET") saved.push("a drop rule");
    json(res, { rules: [] });
  });
  mock.others.set("/-/drop/plan", (_p, res) => json(res, { lines: 1, bytes: 1, of_lines: 2 }));
  return saved;
}

test("navigation: Back closes a dialog without searching again, and Forward reopens it", async () => {
  const w = await afterTwoSearches();
  const before = queries();
  await w.page.locator("#settings").click();
  await button(w, "Alerts and outputs").click();
  await w.text("dialog h2", /^Alerts and outputs$/);
  await w.page.goBack();
  await closed(w);
  assert.equal(await focused(w), "settings");
  await w.page.goForward();
  await w.text("dialog h2", /^Alerts and outputs$/);
  await w.page.keyboard.press("Escape");
  await leftDialogEntry(w);
  assert.equal(queries(), before);
  await w.page.goBack();
  await w.text("#count", /^3 lines$/);
  await w.close();
});

test("navigation: a dialog leaves no history entry behind if it starts a search, or if the page is reloaded", async () => {
  mock.documents.put("search", "link", { title: "Links", query: "?typed=link&window=1h" });
  mock.documents.put("board", "shop", { title: "Shop", panels: [] });
  const w = await afterTwoSearches();
  const address = w.page.url();
  for (const [name, selector, text] of [["Links", "#list", /link is up/], ["Shop", ".board h2", /Shop/]] as const) {
    await w.page.locator("#list").press("b");
    await w.page.getByRole("link", { name }).click();
    await w.text(selector, text);
    await w.page.goBack();
    await w.text("#list", /declined/);
    assert.deepEqual([w.page.url(), await w.page.locator("dialog").count()], [address, 0], name);
  }
  await w.page.locator("#settings").click();
  await w.page.reload();
  await leftDialogEntry(w);
  await w.page.goBack();
  await w.text("#count", /^3 lines$/);
  await w.close();
});

test("navigation: Back closes a dialog that a link opened, and the field list on a phone", async () => {
  const w = await Watched.open(browser, home + "?q=tea#agents", { viewport: { width: 390, height: 780 } });
  await w.text("dialog h2", /^Agents$/);
  await w.page.goBack();
  await closed(w);
  await button(w, "Fields").click();
  await w.text("dialog h2", /^Fields$/);
  await w.page.goBack();
  await closed(w);
  assert.equal(w.page.url(), home + "?q=tea");
  await w.close();
});

test("navigation: on a phone, Back closes the details of a line, and their own button leaves no history entry", async () => {
  mock.holds(...sample);
  const w = await Watched.open(browser, home + "?q=&window=1h", { viewport: { width: 390, height: 780 } });
  await w.text("#count", /^3 lines$/);
  await w.ask("declined");
  await w.text("#count", /^1 line$/);
  const before = queries();
  for (const close of [() => w.page.goBack(), () => button(w, "Close the details").click()]) {
    await w.page.locator("#list .line").click();
    await w.text("#line", /declined/);
    await close();
    await w.page.locator("#line").waitFor({ state: "detached" });
    await leftDialogEntry(w);
    assert.match(w.page.url(), /q=declined/);
  }
  assert.equal(queries(), before);
  await w.page.goBack();
  await w.text("#count", /^3 lines$/);
  await w.close();
});

test("focus: a dialog's own buttons return the focus to the opener, and an abandoned form does not reopen", async () => {
  const w = await afterTwoSearches();
  for (const [opener, closer] of [["Alert me", "Cancel"], ["Pin", "Pin and stay here"]] as const) {
    await button(w, opener).click();
    await button(w, closer).click();
    await closed(w);
    assert.equal(await w.page.locator(":focus").textContent(), opener);
  }
  await openFromMenu(w, "Alerts and outputs");
  await button(w, "New output").click();
  await w.text("dialog h3", /^Send to an output$/);
  await w.page.keyboard.press("Escape");
  await closed(w);
  assert.equal(await focused(w), "Manage ▾");
  await w.page.locator("#standing").click();
  await w.text("dialog", /There are no alerts yet/);
  await w.close();
});

test("focus: every test fails if the focus is lost after a dialog closes", async () => {
  const w = await afterTwoSearches();
  await w.page.locator("#settings").click();
  await w.page.evaluate(() => void (HTMLElement.prototype.focus = () => {}));
  await Promise.all([w.page.waitForEvent("console"), button(w, "Close").click()]);
  await assert.rejects(w.close(), /The focus was lost after the dialog "Settings" closed/);
});

test("retention: Enter right after typing saves the change, unless the node objects or lines would be dropped", async () => {
  const saved = serveRetention();
  const w = await afterTwoSearches();
  const enter = async (label: string, text: string) => {
    await w.page.getByLabel(label).fill(text);
    await w.page.keyboard.press("Enter");
  };
  await openFromMenu(w, "Retention and drop rules");
  await button(w, "web").click();
  await enter("On disk", "1h");
  await button(w, "Save anyway").waitFor();
  await enter("On disk", "30d");
  await button(w, "web").waitFor();
  assert.equal(await focused(w), "web");
  await button(w, "New drop rule").click();
  await enter("Name", "noise");
  await w.text("dialog .preview", /would have dropped 1 of 2 lines.*has not been saved yet/);
  assert.deepEqual(saved, ["30d"]);
  await button(w, "Cancel").click();
  await closed(w);
  assert.equal(await focused(w), "Manage ▾");
  await w.close();
});

test("links: Copy link turns a relative time range into an absolute one, in a search and on a dashboard", async () => {
  mock.documents.put("board", "shop", { title: "Shop", panels: [{ kind: "list", query: "?q=&window=3h" }] });
  const w = await Watched.open(browser, home);
  for (const [address, name, value] of [["?q=tea&tab=patterns&window=3h", "tab", "patterns"], ["?board=shop", "board", "shop"]] as const) {
    await w.page.goto(home + address);
    await w.page.evaluate(() => void (navigator.clipboard.writeText = async (text) => void (document.body.dataset.copied = text)));
    await w.page.getByRole("button", { name: "Copy link" }).click();
    await button(w, "Copied").waitFor();
    const link = new URL((await w.page.locator("body").getAttribute("data-copied"))!).searchParams;
    assert.deepEqual([link.get(name), link.get("window")], [value, null]);
    assert.equal(Date.parse(link.get("to")!) - Date.parse(link.get("from")!), 3 * 3_600_000);
  }
  await w.close();
});

test("exceptions: a part that cannot be rendered shows a message, and the next search tries it again", async () => {
  const w = await afterTwoSearches();
  await w.page.evaluate(() => {
    const create = document.createElementNS.bind(document);
    const failing = (namespace: string, tag: string) => {
      if (tag === "mark" && location.search.includes("kernel")) throw new Error("planted");
      return create(namespace, tag);
    };
    Object.assign(document, { createElementNS: failing, createElement: (tag: string) => failing("http://www.w3.org/1999/xhtml", tag) });
    Intl.supportedValuesOf = () => failing("", "not a tag") as never;
  });
  await w.ask("kernel");
  await w.text(".results > [role=alert]", /^Part of the web UI failed \(Error: planted\)\.Reload$/);
  await w.ask("declined");
  await w.text("#list mark", /^declined$/);
  await w.page.locator("#settings").click();
  await w.text("dialog [role=alert]", /^Part of the web UI failed \(InvalidCharacterError/);
  await button(w, "Close").click();
  await closed(w);
  await w.close(/planted|not a tag/);
});

test("exceptions: an uncaught exception, a rejected promise and a missing chunk each show a message", async () => {
  const w = await afterTwoSearches();
  await w.page.evaluate(() => reportError(new Error("planted")));
  await w.text("#notices", /failed \(Error: planted\)/);
  await w.page.route(/panels-.*\.js$/, (route) => route.fulfill({ status: 404 }));
  await w.page.locator("#settings").click();
  await w.text("dialog [role=alert]", /could not be loaded/);
  await w.page.route(/panels-.*\.js$/, (route) => route.fulfill({ contentType: "text/javascript", body: 'Promise.reject(new Error("planted too"))' }));
  await Promise.all([w.page.waitForEvent("load"), w.page.locator("dialog").getByRole("button", { name: "Reload" }).click()]);
  await w.text("#count", /^1 line$/);
  await w.page.getByLabel("Manage", { exact: true }).click();
  await w.text("#notices", /failed \(Error: planted too\)/);
  await w.close(/planted|status of 404/);
});

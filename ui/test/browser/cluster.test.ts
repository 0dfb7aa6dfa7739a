// Tests the health indicator, the cluster dialog, settings, keyboard shortcuts and languages.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, ndjson, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock, sample } from "./page.ts";

const disk = { path: "/var/lib/oklog", total: 250e9, used: 100e9, free: 150e9, full_in_s: null, problem: "" };
const node = (name: string, more: object = {}) => ({
  node: name, role: "ingeststore", version: "1.0", up_s: 90_000, ready: true, attention: [],
  members: { alive: 3 }, answers: { coverage: "full", missing: [] }, disks: [disk],
  ingest: { segments: 2, bytes: 12e6, oldest: "2026-11-21T03:04:05Z", senders: 4, sender_errors: 0, lines_a_second: 1234.5 },
  store: { consuming: true, bytes: 43.6e6, records: 2.4e6, factor_in_force: 2, under_replicated: 0, lines_a_second: 1200 },
  ...more,
});
const member = (name: string, status: object | null, error = "") => ({
  name, state: status ? "alive" : "dead", role: "ingeststore", version: "1.0", api: "10.0.0.7:7650", status, error,
});
const dead = "node 01KAHX4ZT0 at 10.0.0.9:7650 is down. Restart it. If its disk is permanently lost, run `oklog forget 01KAHX4ZT0`";

function wellCluster(): void {
  const all = ["01KAHX4Z5S", "01KAHX4ZFM", "01KAHX4ZT0"].map((n) => member(n, node(n)));
  mock.status = { ...node("01KAHX4Z5S"), nodes: all };
}
function brokenCluster(): void {
  const two = ["01KAHX4Z5S", "01KAHX4ZFM"].map((n) =>
    member(n, node(n, { attention: [dead, "<img src=x>"], members: { alive: 2 } })),
  );
  const nodes = [...two, member("01KAHX4ZT0", null, "it is dead")];
  mock.status = { ...(two[0]!.status as object), nodes };
}

test("cluster: the health indicator shows OK, and its dialog lists each node", async () => {
  wellCluster();
  const w = await Watched.open(browser, home);
  assert.match(await w.text("#members", /OK/), /^OK3 nodes$/);
  assert.equal(await w.page.locator("#cluster").isVisible(), false);
  await w.page.locator("#members").click();
  await w.text("dialog .facts", /^OK3 nodes · 2 replicas · query results are complete/);
  assert.equal(await w.page.getByRole("dialog").getByRole("row").count(), 4);
  await w.text("dialog .nodes tbody tr", /1.24k lines\/s4 senders12 MB.*43.6 MB2.4M lines.*40% of 250 GB/);
  await w.screenshot("cluster");
  await w.page.keyboard.press("Escape");
  assert.equal(await w.page.getByRole("dialog").count(), 0);
  await w.close();
});

test("cluster: each input has one row that shows its source and why lines were rejected", async () => {
  const peers = [{ from: "10.0.0.7", error: "a token is needed", error_s: 12, last_s: null }];
  const inputs = [
    { name: "lines :7651", senders: 0, refused: 0, lines_a_second: 0, last_s: null, peers: [] },
    { name: "fluent :24224", senders: 1, refused: 4, lines_a_second: 0, last_s: null, peers },
    { name: "loki", senders: 12, refused: 0, lines_a_second: 1234, last_s: 1, peers: ["web1", "web2"].map((from) => ({ from })) },
  ];
  mock.status = { ...node("01KAHX4Z5S"), nodes: [member("01KAHX4Z5S", node("01KAHX4Z5S", { inputs }))] };
  const w = await Watched.open(browser, home);
  await w.fullBar();
  await w.page.locator("#members").click();
  await w.text("dialog .inputs tr", /^fluent :2422410.0.0.70 lines\/sno lines yet4 rejected10.0.0.7, 12 s ago: a token is needed$/);
  await w.text("dialog .inputs tr + tr", /^lokiweb1, web2and 10 more1.23k lines\/s1 s ago$/);
  await w.text("dialog summary", /^1 idle input$/);
  await w.screenshot("inputs");
  await w.page.locator("dialog summary").click();
  await w.text("dialog details", /lines :7651 \(no lines yet\)/);
  await w.close();
});

test("cluster: problems are summarized in one line of plain text, and the dialog shows the details", async () => {
  brokenCluster();
  const w = await Watched.open(browser, home, { viewport: { width: 390, height: 800 } });
  await w.text("#cluster", /^Node 01KAHX4ZT0 at .* is down.*and 1 more/);
  assert.ok((await w.page.locator("#cluster").boundingBox())!.height < 34);
  assert.equal(await w.page.evaluate(() => document.documentElement.scrollWidth), 390, "the page's width");
  await w.page.locator("#cluster button").click();
  assert.deepEqual(await w.page.locator("dialog .attention li").allTextContents(), ["N" + dead.slice(1).replaceAll("`", ""), "<img src=x>"]);
  await w.text("dialog .attention code", /^oklog forget 01KAHX4ZT0$/);
  await w.text("dialog tbody tr:last-child td.error", /^down$/);
  await w.close();
});

test("cluster: a node that stops responding is no longer shown as healthy", async () => {
  wellCluster();
  const w = await Watched.open(browser, home);
  await w.text("#members", /OK/);
  await w.page.route("**/-/status*", (r) => r.abort());
  await w.page.keyboard.press("Escape");
  await w.page.locator("#members").click(); // Opening the dialog requests the status again.
  await w.text("#members", /^node not responding$/);
  await w.text("dialog .error", /is not responding/);
  await w.close(/ERR_FAILED/);
});

test("settings: the theme, time zone and language persist after a reload", async () => {
  mock.holds(...sample);
  const w = await Watched.open(browser, home + "?q=");
  await w.text(".row .time", /04:04:05/); // Berlin
  await w.page.locator("#settings").click();
  await w.page.getByLabel("Dark").check();
  await w.page.getByLabel("Time zone").selectOption("Asia/Shanghai");
  await w.page.getByLabel("Language").selectOption("zh");
  await w.text("dialog h2", /^设置$/);
  await w.page.reload();
  await w.text(".row .time", /11:04:05/);
  await w.text("#query", /^搜索$/);
  const look = await w.page.evaluate(() => [document.documentElement.lang, getComputedStyle(document.body).backgroundColor]);
  assert.deepEqual(look, ["zh-CN", "rgb(21, 24, 27)"]);
  await w.close();
});

test("keys: the shortcuts ?, h and s open their dialogs, except while the user is typing", async () => {
  const w = await Watched.open(browser, home);
  await w.page.locator("#q").press("?");
  assert.equal(await w.page.locator("#q").inputValue(), "?");
  await w.page.locator("#list").focus();
  for (const [key, title] of [["?", "Keyboard shortcuts"], ["s", "Settings"], ["h", "Cluster"]] as const) {
    await w.page.keyboard.press(key);
    await w.text("dialog h2", new RegExp(`^${title}$`));
    await w.page.keyboard.press("Escape");
    await w.page.getByRole("dialog").waitFor({ state: "detached" });
  }
  await w.close();
});

// The browser sends a dialog's "close" event some time after the dialog has closed, so on a busy machine the next
// key can arrive first. This test forces that order by holding the event back.
test("keys: a dialog stays open if the previous dialog's close event arrives late", async () => {
  const w = await Watched.open(browser, home);
  await w.page.evaluate(() => document.addEventListener("close", (e) => e.isTrusted && e.stopPropagation(), true));
  await w.page.locator("#list").focus();
  await w.page.keyboard.press("?");
  const escape = () => w.page.keyboard.press("Escape");
  const button = () => w.page.getByRole("button", { name: "Close", exact: true }).click();
  for (const close of [escape, escape, button]) {
    const previous = await w.page.getByRole("dialog").elementHandle();
    await close();
    await w.page.keyboard.press("s");
    await previous.evaluate((dialog) => dialog.dispatchEvent(new Event("close")));
    await w.text("dialog[open] h2", /^Settings$/);
  }
  await w.close();
});

test("keys: a dialog responds to key presses as soon as it is rendered", async () => {
  const w = await Watched.open(browser, home);
  await w.page.locator("#list").focus();
  const openWhenRendered = await w.page.evaluate(
    () =>
      new Promise((resolve) => {
        new MutationObserver(() => {
          const dialog = document.querySelector("dialog");
          if (dialog) resolve(dialog.open);
        }).observe(document.body, { childList: true, subtree: true });
        document.getElementById("settings")!.click();
      }),
  );
  assert.equal(openWhenRendered, true);
  await w.close();
});

test("keys: single-key shortcuts can be turned off, and the setting persists", async () => {
  const w = await Watched.open(browser, home);
  await w.page.locator("#settings").click();
  await w.page.getByLabel("Single-key shortcuts").uncheck();
  await w.screenshot("settings");
  await w.page.reload();
  await w.page.locator("#list").focus();
  for (const key of "whmas?/") await w.page.keyboard.press(key);
  await w.text("#query", /Search/);
  assert.equal(await w.page.locator("dialog, #list.wrap, #q:focus").count(), 0);
  await w.close();
});

// Matches names that are never translated, and text that does not come from the UI itself.
const kept = /[\w/]*oklog|RE2|host|source|status|path|api|timeout|healthcheck|nginx|web1|yesterday|ingeststore|UTC|Asia|Europe\/Berlin|Europe|Enter|Esc|Shift|Backspace|Home|End|Page|JSON|CSV|Lines|ago|\b[\d.]+m\b|[kMG]?B\b|01KAHX\w*|English/g;

test("words: the Chinese UI contains no untranslated English", async () => {
  wellCluster();
  const away = "store 01KAHX4ZT0 at 10.0.0.9:7650 has been down since 2026-11-21T03:04:05Z";
  const gap = { kind: "node_down", role: "store", node: "01KAHX4ZT0", address: "10.0.0.3:7650", down_since_ms: Date.parse("2026-11-21T04:00:00Z") };
  mock.query = (_p, res) =>
    void ok(res, "degraded").end(ndjson(sample[0]!) + JSON.stringify({ coverage: "degraded", missing: [away], missing_details: [gap] }) + "\n");
  mock.histogram = (_p, res) => json(res, { from_ms: 0, width_ms: 60_000, total: 1, counts: [1] });
  const w = await Watched.open(browser, home + "?q=&window=1h", { locale: "zh-CN" });
  const left = async () => {
    const texts = await w.page.evaluate(() => {
      const own = [...document.querySelectorAll("body *")].filter(
        (e) => !e.closest(".row, #side, select#zone, script, noscript, .nodes small, kbd, [lang=en]"),
      );
      return own.flatMap((e) => [
        ...[...e.childNodes].filter((n) => n.nodeType === 3).map((n) => n.textContent ?? ""),
        ...["title", "aria-label", "placeholder"].map((a) => e.getAttribute(a) ?? ""),
      ]);
    });
    return [...new Set(texts)].filter((s) => /[a-z]{3}/i.test(s.replace(kept, "")));
  };
  await w.fullBar(); // The "a" shortcut does not work until the toolbar has loaded.
  await w.text("#members", /正常/);
  await w.text("#count", /行/);
  await w.text("#bars .told", /^行数 \/ 1 分钟/);
  await w.text(".notice li", /^存储节点 01KAHX4ZT0（.*）：自 2026-11-21 .* 起离线$/);
  assert.deepEqual(await left(), []);
  for (const key of ["?", "s", "h", "a"]) {
    await w.page.locator("#list").focus();
    await w.page.keyboard.press(key);
    await w.page.getByRole("dialog").filter({ hasNotText: "正在加载" }).waitFor();
    assert.deepEqual(await left(), [], key);
    await w.page.keyboard.press("Escape");
  }
  await w.close();
});

test("cluster: the dialog shows the amount of data on disk and the most recently measured size of the bucket", async () => {
  const store = { consuming: true, bytes: 20e9, oldest: "2026-11-14T12:00:00Z" };
  const bucket = { where: "s3://acme/prod", oldest: "2026-01-02T12:00:00Z", dollars_a_month: 25.3 };
  const nodes = [
    member("01KAHX4Z5S", node("01KAHX4Z5S", { store, bucket: { ...bucket, listed_s: 500, bytes: 1e12, waiting_bytes: 130e6 } })),
    member("01KAHX4ZFM", node("01KAHX4ZFM", { store, bucket: { ...bucket, listed_s: 20, bytes: 1.1e12 } })),
  ];
  mock.status = { ...node("01KAHX4Z5S"), nodes };
  const w = await Watched.open(browser, home);
  await w.fullBar();
  await w.page.locator("#members").click();
  await w.text("#storage", /^On disk 40 GB since 2026-11-1.In the bucket s3:..acme.prod · 1.1 TB since 2026-01-0. · .25.30 a month · 130 MB to upload$/);
  await w.close();
});

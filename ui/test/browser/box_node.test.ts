// Tests the search box against a real node, because only the node can parse the search syntax.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = { timeout: 60_000, skip: program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program" };

const lines = [
  "pay line1 Bank gateway timeout level=error status=502 user=Ann",
  "pay line2 timeout at the bank status=200 app=shop",
  "web line3 ERROR time-out status=500",
  "web line4 GET /tea?a=b status=404",
  "web line5 支付失败",
];

let browser: Browser;
let node: Oklog;

before(async () => {
  if (!program) return;
  [browser, node] = await Promise.all([launch(), Oklog.start(program)]);
  await node.forward(lines.join("\n") + "\n");
});
after(async () => {
  await browser?.close();
  await node?.stop();
});

// Waits until the search for `typed` shows the expected lines.
async function shows(w: Watched, typed: string, expected: number[]): Promise<void> {
  await w.page.waitForURL((url) => (url.searchParams.get("typed") ?? "") === typed);
  await w.text("#count", expected.length === 0 ? /^no matches$/ : new RegExp(`^${expected.length} lines?$`));
  const shown = (await w.lines()).map((line) => Number(/line(\d)/.exec(line)![1]));
  assert.deepEqual(shown.sort(), expected, typed);
}

const chips = (w: Watched) => w.page.locator(".chip summary").allTextContents();

test("box: the search box accepts common search syntax, and the resulting URLs also work without the `typed` parameter", options, async () => {
  const w = await Watched.open(browser, node.page);
  const rows: [string, number[], string[]?][] = [
    ["timeout bank", [1, 2], ["Bank", "timeout", "timeout", "bank"]],
    ['"bank gateway"', [1], ["Bank gateway"]],
    ["level:error -bank", [3]],
    ["GATEWAY OR 支付", [1, 5], ["gateway", "支付"]],
    ["status=404 OR (timeout status>=500)", [1, 4], ["timeout"]],
    ["/time[- ]?out/ BANK user=ann", []],
  ];
  for (const [typed, expected, marks] of rows) {
    await w.ask(typed);
    await shows(w, typed, expected);
    if (marks) assert.deepEqual((await w.marks()).sort(), marks.sort(), typed);
    const link = new URL(w.page.url());
    link.searchParams.delete("typed");
    await w.page.goto(link.href);
    await shows(w, link.searchParams.get("typed") ?? "", expected);
    await w.page.getByRole("link", { name: "oklog" }).click();
  }
  await w.ask("bank");
  await w.page.getByLabel("Match case").check();
  await shows(w, "bank", [2]);
  await w.page.reload();
  await shows(w, "bank", [2]);
  assert.equal(await w.page.locator("#q").inputValue(), "bank");
  await w.page.goto(w.page.url().replace("q=bank", "q=GET"));
  await shows(w, "", [4]);
  assert.deepEqual(await chips(w), ["“GET”"], "an edited link shows what it really asks");
  await w.close();
});

test("box: filter chips appear while the user types, and can be changed with the mouse or keyboard", options, async () => {
  const w = await Watched.open(browser, node.page);
  await w.page.keyboard.type('timeout status >= 500 "bank gate');
  await w.text("#terms", /^timeoutstatus>=500"bank gate"searched as text: the quote is not closed$/);
  await w.screenshot("chips");
  await w.page.getByRole("button", { name: 'Remove "bank gate"' }).click();
  await shows(w, "timeout status>=500", [1]);
  await w.page.locator(".chip summary", { hasText: "timeout" }).click();
  await w.screenshot("chip-menu");
  await w.page.getByRole("button", { name: "Invert: -timeout" }).click();
  await shows(w, "-timeout status>=500", [3]);
  const keys = async (chip: string, ...pressed: string[]) => {
    await w.page.locator(".chip summary", { hasText: chip }).press("Enter");
    await w.page.getByLabel("Condition", { exact: true }).waitFor();
    for (const key of pressed) await w.page.keyboard.press(key);
  };
  await keys("-timeout", "Tab", "Tab", "Tab", "Enter");
  await shows(w, "status>=500", [1, 3]);
  await keys("status", "Tab");
  await w.page.keyboard.type("tea OR bank\n");
  await shows(w, "(tea OR bank)", [1, 2, 4]);
  await keys("-timeout", "Tab", "Tab", "Enter");
  await shows(w, "(tea OR bank) -timeout", [4]);
  await w.close();
});

test("box: field names and values are suggested, and can be chosen with the keyboard or a click", options, async () => {
  const w = await Watched.open(browser, node.page);
  await w.page.keyboard.type("timeout sta");
  await w.text("#completions", /^status=$/);
  await w.page.keyboard.press("ArrowDown");
  await w.page.keyboard.press("Enter");
  await w.text("#completions", /status=404/);
  await w.screenshot("completions");
  await w.page.getByRole("option", { name: "status=502" }).click();
  await shows(w, "timeout status=502 ", [1]);
  await w.page.keyboard.type("topic=");
  await w.text("#completions", /topic=pay/);
  await w.page.keyboard.press("Escape");
  await w.page.locator("#completions").waitFor({ state: "hidden" });
  await w.close();
});

test("box: if nothing is found, the UI suggests a corrected search", options, async () => {
  const w = await Watched.open(browser, node.page);
  const rows: [string, RegExp, number[]][] = [
    ["timeout gateway tea", /^Search without tea$/, [1]],
    ["status:error", /^Search for level=error$/, [1, 3]],
    ["user=ann", /^Search for user~/, [1]],
    ["gateway|tea", /^Search for \/gateway\|tea\/$/, [1, 4]],
    ["a=b", /^Search for "a=b"$/, [4]],
    ["bank and not gateway", /^Search for bank -gateway$/, [2]],
    ['{app="shop"} |= "timeout"', /^Search for app=shop timeout$/, [2]],
  ];
  for (const [typed, offer, expected] of rows) {
    await w.ask(typed);
    await shows(w, typed, []);
    await w.page.getByRole("button", { name: offer }).first().click();
    await w.page.waitForURL((url) => url.searchParams.get("typed") !== typed);
    await shows(w, await w.page.locator("#q").inputValue(), expected);
    await w.page.getByRole("link", { name: "oklog" }).click();
  }
  await w.close();
});

test("box: syntax errors are shown in the UI's language", options, async () => {
  const w = await Watched.open(browser, `${node.page}?q=&from=soon`);
  await w.text(".notice.error", /^“From” is not a time: .?soon/);
  await w.page.goto(`${node.page}?q=&where=status>high`);
  await w.text(".notice.error", /status>high.? needs a number/);
  await w.page.goto(node.page);
  await w.ask(Array.from({ length: 70 }, (_, i) => `w${i}`).join(" "));
  await w.text(".notice.error", /^The search is too long/);
  await w.close(/status of 400/);
});

test("box: a likely mistake is reported in the banner and in the form for an alert", options, async () => {
  const w = await Watched.open(browser, node.page);
  await w.ask("zebra or yak");
  await w.text("#notices .warning", /Did you mean 'zebra OR yak'\?/);
  await w.page.getByRole("button", { name: "Alert me" }).click();
  await w.text(".standing-form .attention", /Did you mean 'zebra OR yak'\?/);
});

// Tests signing in to the web UI on a real node that has an access file.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { lackOf } from "../../src/node/login.ts";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = {
  timeout: 120_000,
  skip: program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program",
};

const open = "everyone admin * open\n"; // The first line of a new access file.

let browser: Browser;
let node: Oklog;
let dir: string;
let access: string;
const tokens = { agents: "", ann: "", bob: "", ops: "" };

// Adds a token to the access file and returns it.
function letIn(name: string, may: string, ...more: string[]): string {
  return execFileSync(program!, ["token", name, "-may", may, ...more, "-add", access], { encoding: "utf8" }).trim();
}

before(async () => {
  if (!program) return;
  dir = mkdtempSync(join(tmpdir(), "oklog-login-"));
  access = join(dir, "access");
  writeFileSync(access, open, { mode: 0o600 });
  tokens.agents = letIn("agents", "write");
  tokens.ann = letIn("ann", "read", "-topics", "web");
  tokens.bob = letIn("bob", "read");
  tokens.ops = letIn("ops", "admin");
  writeFileSync(access, readFileSync(access, "utf8").replace(open, ""));
  node = await Oklog.start(program, undefined, ["-access", access]);
  browser = await launch();
});
after(async () => {
  await browser?.close();
  await node?.stop();
  if (dir) rmSync(dir, { recursive: true });
});

test("login: a real node accepts a token from the UI, and shows only that token's topics", options, async () => {
  const { agents, ann } = tokens;
  await node.forward("web GET /tea 200\n", agents);
  await node.forward("mail queue 200\n", agents);
  const ask = (headers = {}) => fetch(`http://${node.api}/store/query`, { headers });
  assert.equal(lackOf(await ask()), "token");
  assert.equal(lackOf(await ask({ Authorization: `Bearer ${agents}` })), "right");

  const w = await Watched.open(browser, node.page + "?q=200");
  const signIn = async (token: string) => {
    await w.page.getByLabel("Token").fill(token);
    await w.page.keyboard.press("Enter");
  };
  await w.text("#login .reason", /Sign in with a token/);
  await signIn(ann.slice(0, -1));
  await w.text("#why-not", /token is incomplete/);
  await signIn(agents);
  await w.text("#why-not", /can send lines, but cannot read/);
  await signIn(ann);
  await w.text("#count", /^1 line$/);
  assert.deepEqual(await w.lines(), ["GET /tea 200"]);
  assert.deepEqual(await w.page.locator(".notice").allTextContents(), []);
  await w.page.locator("#members").click();
  await w.text("dialog .facts", /1 node/);
  await w.screenshot("login-node");
  await w.page.keyboard.press("Escape");
  await w.page.locator("#settings").click();
  await w.text(".access", /^ann · topics: webSign out$/);
  await w.page.getByRole("button", { name: "Sign out" }).click();
  await w.text("#login .reason", /^Sign in with a token.* to see logs/);
  assert.doesNotMatch(readFileSync(access, "utf8"), /oklog_/);
  await w.close(/status of 40[13]/);
});

test("login: a link to a forbidden topic explains the missing permission, in English and Chinese", options, async () => {
  await node.forward("mail salary 200\n", tokens.agents);
  const cases = [
    ["en-GB", "?topic=mail", /Your permissions do not include the topic mail,/, /^No lines match in the topics that you may read\.$/],
    ["en-GB", "?topic=absent", /Your permissions do not include the topic absent,/, /^No lines match in the topics that you may read\.$/],
    ["zh-CN", "?search=topic%3Dmail,hr", /你的权限不包含主题 mail, hr，/, /^你有权读取的主题中没有匹配的行。$/],
  ] as const;
  for (const [locale, link, notice, empty] of cases) {
    const w = await Watched.open(browser, node.page + link, { locale });
    await w.page.locator("#token").fill(tokens.ann);
    await w.page.keyboard.press("Enter");
    await w.text(".notice", notice);
    await w.text(".empty", empty);
    await w.close(/status of 40[13]/);
  }
});

test("standing: on a real node, an admin token can turn a search into an alert, which then fires", options, async () => {
  const { agents, bob, ops } = tokens;
  const w = await Watched.open(browser, node.page + "?q=burnt");
  await w.page.getByLabel("Token").fill(bob);
  await w.page.keyboard.press("Enter");
  await w.page.getByRole("button", { name: "Alert me" }).click();
  await w.page.getByLabel(/admin token/).fill(ops);
  await w.page.keyboard.press("Enter");
  await w.text("dialog h3", /^burnt$/);
  await node.forward("web the tea is burnt\n", agents);
  await w.text("#firing", /^burnt firing since/);
  await w.text("dialog .lines-of", /the tea is burnt/);
  await w.close(/status of 40[13]/);
});

test("login: an admin saves with the token that they signed in with, and after a reload is prompted before saving", options, async () => {
  const w = await Watched.open(browser, node.page + "?q=spilled");
  const click = (name: string) => w.page.getByRole("button", { name, exact: true }).click();
  await w.page.getByLabel("Token").fill(tokens.ops);
  await w.page.keyboard.press("Enter");
  await click("Alert me");
  await click("Save");
  await w.text("dialog h3", /^spilled$/);
  assert.doesNotMatch(await w.page.evaluate(() => JSON.stringify([localStorage, sessionStorage, document.cookie])), /oklog_/);

  await w.page.goto(node.page + "?q=cold");
  await click("Alert me");
  await w.page.getByLabel(/admin token/).fill(tokens.ops);
  await click("Save");
  await w.text("dialog h3", /^cold$/);
  await w.close(/status of 401/);
});

// Runs npm's OpenID Connect provider and a load balancer, and prints their addresses as JSON. It then reads the nodes'
// addresses and an admin token as JSON, and tests signing in with Chromium. The provider's ID tokens last a few seconds,
// and it ends a session if one of its refresh tokens is used twice.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { createRequire } from "node:module";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Provider from "oidc-provider";

const { chromium } = createRequire(new URL("../../ui/", import.meta.url))("playwright-core");
console.info = () => {}; // The provider prints notices about its defaults.

async function listen(host) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  return [server, `http://${host}:${server.address().port}`];
}

// The host names differ, so the browser treats the provider as another site.
const [[idp, issuer], [balancer, front]] = [await listen("localhost"), await listen("127.0.0.1")];
const otherGroups = Array.from({ length: 200 }, (_, i) => createHash("md5").update(String(i)).digest("hex"));
let groups = ["shop-devs", ...otherGroups];
const provider = new Provider(issuer, {
  clients: [{ client_id: "oklog", client_secret: "secret", redirect_uris: [`${front}/-/signin/callback`], grant_types: ["authorization_code", "refresh_token"] }],
  ttl: { IdToken: 8 },
  claims: { email: ["email", "email_verified"], profile: ["name"], groups: ["groups"] },
  conformIdTokenClaims: false,
  rotateRefreshToken: true,
  pkce: { required: () => true },
  features: { revocation: { enabled: true } },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, email: `${sub}@example.com`, email_verified: true, groups }) }),
});
const seen = { renewals: 0, errors: [], renewingNodes: new Set(), refreshTokens: [] };
provider.on("grant.success", (ctx) => (seen.renewals += ctx.oidc.params.grant_type === "refresh_token" ? 1 : 0));
provider.on("grant.error", (_, error) => seen.errors.push(error.error_detail));
provider.on("refresh_token.saved", (token) => seen.refreshTokens.push(token.jti));
let providerIsDown = false;
const handle = provider.callback();
// The delay makes the renewals of several tabs overlap, unless the web UI serialises them.
idp.on("request", (req, res) => (providerIsDown ? res.destroy() : setTimeout(handle, req.url === "/token" ? 400 : 0, req, res)));
console.log(JSON.stringify({ issuer, front }));

const { nodes, token } = await json(process.stdin);
const turns = new Map();
let lastRenewingNode;
// Sends requests to the nodes in turn, but never lets the same node perform two renewals in a row.
balancer.on("request", (req, res) => {
  const kind = req.url.startsWith("/-/signin") ? "signin" : "other";
  turns.set(kind, (turns.get(kind) ?? 0) + 1);
  const candidates = nodes.filter((one) => kind === "other" || one !== lastRenewingNode);
  const node = candidates[turns.get(kind) % candidates.length];
  const forwarded = request(`http://${node}${req.url}`, { method: req.method, headers: req.headers, agent: false }, (response) => {
    if (req.url === "/-/signin/renew" && response.headers["set-cookie"]) seen.renewingNodes.add((lastRenewingNode = node));
    res.writeHead(response.statusCode, response.headers).flushHeaders();
    response.on("error", () => res.destroy()).pipe(res);
  });
  req.pipe(forwarded.on("error", () => res.destroy()));
  res.on("close", () => forwarded.destroy());
});

async function send(topic, line) {
  const response = await fetch(`http://${nodes[0]}/ingest/lines?topic=${topic}`, { method: "POST", body: line, headers: { Authorization: `Bearer ${token}` } });
  assert.ok(response.ok, await response.text());
}

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium-headless-shell",
  args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
});
const context = await browser.newContext({ locale: "en-GB" });
context.setDefaultTimeout(60_000);
await context.route((to) => !["127.0.0.1", "localhost"].includes(to.hostname), (route) => route.abort()); // Block the login form's web font.
const lines = (tab) => tab.locator(".row .line").allTextContents();
const signOnButton = (tab) => tab.getByRole("button", { name: "Sign in with single sign-on" });

async function open(link) {
  const tab = await context.newPage();
  await tab.goto(`${front}/ui/${link}`);
  return tab;
}

// Fills in whichever forms the provider shows, until the browser is back at oklog.
async function signOn(tab) {
  await signOnButton(tab).click();
  for (;;) {
    await tab.locator("#user, .login-submit").waitFor();
    if (tab.url().startsWith(front)) return;
    if (await tab.locator("[name=login]").count()) {
      await tab.locator("[name=login]").fill("ana");
      await tab.locator("[name=password]").fill("any");
    }
    await Promise.all([tab.waitForEvent("load"), tab.locator(".login-submit").click()]);
  }
}

async function followSharedLink() {
  const page = await open("?q=tea");
  await signOn(page);
  await page.locator("#count", { hasText: /^1 line/ }).waitFor();
  assert.equal(page.url(), `${front}/ui/?q=tea`);
  assert.deepEqual(await lines(page), ["tea for shop"]);
  assert.equal(await page.locator("#user").innerText(), "ana@example.com");
  assert.equal(await page.evaluate("document.cookie"), "");
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/signed-in.png` });
  return page;
}

async function saveAlertWithoutToken(page) {
  await page.getByRole("button", { name: "Alert me" }).click();
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.locator("dialog h3", { hasText: /^tea$/ }).waitFor();
  await page.keyboard.press("Escape");
}

async function followLiveAcrossRenewals() {
  const [live, idle] = [await open("?q=tick"), await open("?q=tea")];
  await live.locator("#live").click();
  await live.locator("#live[aria-pressed=true]").waitFor();
  await live.evaluate(`window.disturbances = [];
    new MutationObserver(() => disturbances.push(...[...document.querySelectorAll("#login, .notice")].map((e) => e.textContent)))
      .observe(document.body, { childList: true, subtree: true })`);
  const [sent, before] = [[], seen.renewals];
  while (seen.renewals < before + 4) {
    assert.ok(sent.length < 100, "the session is not being renewed");
    await send("shop", sent[sent.push(`tick ${sent.length}.`) - 1]);
    await sleep(1000);
  }
  await live.getByText(sent.at(-1)).waitFor();
  assert.deepEqual(await lines(live), sent);
  assert.deepEqual((await live.evaluate("disturbances")).filter((text) => /sign in|connect|interrupt/i.test(text)), []);
  assert.ok(seen.renewingNodes.size > 1);
  await Promise.all([live.close(), idle.close()]);
}

async function openLinkAfterTokenExpired(previous) {
  await previous.close();
  const status = async () => (await context.request.get(`${front}/-/login`)).headers()["x-oklog-refusal"];
  for (const deadline = Date.now() + 60_000; (await status()) !== "session_expired"; await sleep(200)) {
    assert.ok(Date.now() < deadline, "the session does not expire");
  }
  providerIsDown = true;
  const page = await open("?q=tea");
  await page.locator("#login .error", { hasText: "the identity provider is unavailable" }).waitFor();
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/provider-down.png` });
  providerIsDown = false;
  await page.locator("#count", { hasText: /^1 line/ }).waitFor();
  await page.getByLabel("Download all matching lines").click();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByText("Text: the original lines").click()]);
  assert.equal(readFileSync(await download.path(), "utf8"), "tea for shop\n");
  return page;
}

async function signOutOfAllTabs(page) {
  const other = await open("?q=tea");
  await other.locator(".row .line").waitFor();
  await page.locator("#user").click();
  await page.getByRole("button", { name: "Sign out" }).click();
  for (const tab of [page, other]) {
    await signOnButton(tab).waitFor();
    assert.deepEqual(await lines(tab), []);
  }
  assert.deepEqual((await context.cookies(front)).map((cookie) => cookie.name), []);
  assert.equal(await provider.RefreshToken.find(seen.refreshTokens.at(-1)), undefined);
  await Promise.all([page.close(), other.close()]);
}

async function loseAccessAndUseToken() {
  const link = `?q=tea&unused=${"x".repeat(3000)}`;
  const page = await open(link);
  await signOn(page);
  assert.equal(page.url(), `${front}/ui/${link}`);
  groups = otherGroups;
  await page.locator("#login .error", { hasText: "none of the groups" }).waitFor();
  await page.getByLabel("Token").fill(token);
  await page.keyboard.press("Enter");
  await page.locator("#login").waitFor({ state: "detached" });
  await page.locator("#query").click();
  await page.getByText("for billing").waitFor();
}

try {
  await send("shop", "tea for shop");
  await send("billing", "tea for billing");
  const first = await followSharedLink();
  await saveAlertWithoutToken(first);
  await followLiveAcrossRenewals();
  await signOutOfAllTabs(await openLinkAfterTokenExpired(first));
  await loseAccessAndUseToken();
  assert.deepEqual(seen.errors, []);
  console.log("passed");
} catch (error) {
  for (const tab of context.pages()) console.error(tab.url().slice(0, 200), await tab.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
}
process.exit(0);

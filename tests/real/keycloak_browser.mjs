// Uses the web UI and Keycloak's pages in Chromium. Each line of standard input is a JSON array with the name of an
// action and its arguments, and the action's result is printed as JSON.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const { chromium } = createRequire(new URL("../../ui/", import.meta.url))("playwright-core");
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium-headless-shell",
  args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
});
const page = await browser.newPage({ locale: "en-GB" });
const signOnButton = page.getByRole("button", { name: "Sign in with single sign-on" });

async function enterPassword(tab, user) {
  await tab.locator("#username").fill(user);
  await tab.locator("#password").fill("correct-horse");
  await tab.locator("#kc-login").click();
}

async function searchResult() {
  await page.locator("#count", { hasText: /^\d+ line/ }).waitFor();
  return { url: page.url(), user: await page.locator("#user").innerText(), lines: await page.locator(".row .line").allTextContents() };
}

const actions = {
  async signIn(url, user) {
    await page.goto(url);
    await signOnButton.click();
    await enterPassword(page, user);
    return searchResult();
  },
  async search(url) {
    await page.goto(url);
    return searchResult();
  },
  async followLive() {
    await page.locator("#live").click();
    await page.locator("#live[aria-pressed=true]").waitFor();
  },
  lines: () => page.locator(".row .line").allTextContents(),
  async signOut() {
    await page.locator("#user").click();
    await page.getByRole("button", { name: "Sign out" }).click();
    await signOnButton.waitFor();
  },
  async expectSignedOut(url) {
    if (url) await page.goto(url);
    await signOnButton.waitFor();
  },
  // Opens a page in a separate profile, signs in at Keycloak, and returns the text of the next page.
  async visit(url, user, approves) {
    const tab = await browser.newPage({ locale: "en-GB" });
    await tab.goto(url);
    await enterPassword(tab, user);
    if (approves) await tab.locator("[name=accept]").click();
    await tab.locator("#username, [name=accept]").waitFor({ state: "detached" });
    await tab.waitForLoadState();
    const text = await tab.locator("body").innerText();
    await tab.close();
    return text;
  },
};

try {
  for await (const line of createInterface({ input: process.stdin })) {
    const [name, ...args] = JSON.parse(line);
    console.log(JSON.stringify((await actions[name](...args)) ?? null));
  }
} catch (error) {
  for (const tab of browser.contexts().flatMap((context) => context.pages())) console.error(await tab.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
}

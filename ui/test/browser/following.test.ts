// Tests that the list stays at the newest line while the layout around it changes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const lines = Array.from({ length: 120 }, (_, i) => ({ line: `order ${i}` }));

// Returns how many pixels are hidden below the list, once the browser has delivered its pending events.
const hiddenBelow = (w: Watched) =>
  w.page.locator("#list").evaluate(async (list) => {
    for (let frame = 0; frame < 10; frame++) await new Promise(requestAnimationFrame);
    return list.scrollHeight - list.clientHeight - list.scrollTop;
  });

// This happens while results load, if the header above the list unwraps and wraps again.
test("following: the list stays at the newest line if it grows and shrinks within one frame", async () => {
  mock.holds(...lines);
  const w = await Watched.open(browser, home);
  await w.text("#count", /^120 lines$/);
  await w.text("#state", /^$/);
  assert.equal(await hiddenBelow(w), 0);
  await w.page.locator("#list").evaluate((list) => {
    list.style.marginTop = "-24px";
    void list.scrollTop;
    list.style.marginTop = "";
  });
  assert.equal(await hiddenBelow(w), 0);
  await w.close();
});

test("following: a small turn of the mouse wheel is not undone", async () => {
  mock.holds(...lines);
  const w = await Watched.open(browser, home);
  await w.text("#count", /^120 lines$/);
  await w.page.waitForLoadState("networkidle");
  await w.page.locator("#list").hover();
  await w.page.mouse.wheel(0, -10);
  assert.equal(await hiddenBelow(w), 10);
  await w.close();
});

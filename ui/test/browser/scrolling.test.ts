// Tests that the list scrolls only when it is asked to, and that rows of mixed heights never overlap.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const trace = "\njava.lang.IllegalStateException: no cups\n\tat shop.Pot.pour(Pot.java:7)";
const ulidOf = (job: number) => `01JD${String(job).padStart(22, "0")}`;
const topOf = async (w: Watched, selector: string) => (await w.page.locator(selector).boundingBox())!.y;
const settle = (w: Watched) =>
  w.page.evaluate(async () => {
    for (let frame = 0; frame < 10; frame++) await new Promise(requestAnimationFrame);
  });

// Opens a link to a line with its surrounding lines. Every second line matches, and some have a stack trace.
async function openLink(): Promise<Watched> {
  const time = "2026-11-21T03:04:10.678Z";
  mock.holds(...Array.from({ length: 280 }, (_, i) => ({ ulid: ulidOf(i), time, line: `job ${i} ${i % 2 ? "done" : "failed"}${i % 6 ? "" : trace}` })));
  const w = await Watched.open(browser, `${home}?q=failed&from=2026-11-21T03:00:00Z&line=${ulidOf(140)}&around=everything`);
  await w.text(".near:last-child", /job 150 /);
  await settle(w);
  return w;
}

test("scrolling: a shared link centres its line among rows of mixed heights", async () => {
  const w = await openLink();
  const [list, line] = [(await w.page.locator("#list").boundingBox())!, (await w.page.locator(".around .own").boundingBox())!];
  const offCentre = line.y + line.height / 2 - list.y - list.height / 2;
  assert.ok(Math.abs(offCentre) < 22, `${offCentre} px`);
  await w.close();
});

test("scrolling: surrounding lines do not pull the list when they come back into view", async () => {
  const w = await openLink();
  await w.page.locator("#list").hover();
  await w.page.mouse.wheel(0, -1500);
  await w.page.locator(".around").waitFor({ state: "detached" });
  await settle(w);
  for (let turn = 0; turn < 10; turn++) {
    const id = await w.page.locator("#list").evaluate((list) => {
      const middle = list.getBoundingClientRect().top + list.clientHeight / 2;
      return [...list.querySelectorAll(".own")].find((row) => row.getBoundingClientRect().top > middle)!.id;
    });
    const before = await topOf(w, `#${id}`);
    await w.page.mouse.wheel(0, 150);
    await settle(w);
    assert.equal(Math.round(before - (await topOf(w, `#${id}`))), 150, `turn ${turn}`);
  }
  assert.equal(await w.page.locator(".around").count(), 1);
  await w.close();
});

test("scrolling: a line stays in place when more lines are loaded before it", async () => {
  const w = await openLink();
  const more = w.page.getByRole("button", { name: "10 more before" });
  await more.hover();
  await settle(w);
  const before = await topOf(w, ".around .own");
  await more.click();
  await w.text(".near .line", /^job 120 /);
  assert.ok(Math.abs((await topOf(w, ".around .own")) - before) <= 1);
  await w.close();
});

test("scrolling: the check that all browser tests share reports overlapping rows", async () => {
  const w = await openLink();
  await w.page.locator(".row").last().evaluate((row) => (row.style.marginTop = "-10px"));
  await settle(w);
  await assert.rejects(w.close(), /Rows overlap/);
});

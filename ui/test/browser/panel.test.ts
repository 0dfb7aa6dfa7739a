// Tests the panel that shows an open line, and how surrounding lines appear next to it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const trace = `\njava.lang.IllegalStateException: no cups${Array.from({ length: 40 }, (_, i) => `\n\tat p${i}.B.c(B.java:1)`).join("")}`;
const box = async (w: Watched, selector: string) => (await w.page.locator(selector).boundingBox())!;
const click = (w: Watched, name: string) => w.page.getByRole("button", { name, exact: true }).click();

// Every fifth line matches the search and has a stack trace. This function opens one of these lines.
async function open(width: number, job: number): Promise<Watched> {
  mock.holds(...Array.from({ length: 220 }, (_, i) => ({ time: "2026-11-21T03:04:10.678Z", line: `job ${i} ${i % 5 || i > 200 ? "done" : `failed${trace}`}` })));
  const w = await Watched.open(browser, `${home}?q=failed`, { viewport: { width, height: 768 } });
  await w.text("#count", /^41 lines$/);
  await w.page.locator(".row", { hasText: `job ${job} ` }).locator(".time").click();
  await shows(w, job);
  return w;
}

const shows = (w: Watched, job: number) => w.text("#line .whole", new RegExp(`^job ${job} `));

test("panel: a line opens beside the list, and the arrow keys move through the list even from inside the panel", async () => {
  const w = await open(1366, 190);
  const [list, panel] = [await box(w, "#list"), await box(w, "#line")];
  assert.ok(list.x + list.width <= panel.x + 1 && list.width > panel.width && list.height === panel.height);
  await w.page.keyboard.press("ArrowUp");
  await shows(w, 185);
  await w.page.getByRole("button", { name: "Copy line" }).press("ArrowUp");
  await shows(w, 180);
  await w.page.keyboard.press("ArrowDown");
  await shows(w, 185);
  await w.text('[aria-selected="true"]', /job 185/);
  await w.page.keyboard.press("Tab");
  await w.text("#line :focus", /^Surrounding lines$/);
  await w.page.keyboard.press("Escape");
  await w.page.locator(".lines:not(:has(#line)) #list:focus").waitFor();
  await w.close();
});

test("panel: on a phone, a line opens over the list, which keeps its position", async () => {
  const w = await open(390, 190);
  const position = () => w.page.locator("#list").evaluate((e) => e.scrollTop);
  const before = await position();
  assert.deepEqual(await box(w, "#line:focus"), await box(w, "main"));
  await click(w, "Next line");
  await shows(w, 195);
  await click(w, "Close the details");
  await w.page.locator("#list:focus").waitFor();
  assert.equal(await position(), before);
  await w.close();
});

for (const [width, job] of [[1366, 200], [1366, 160], [390, 200], [390, 175]] as const) {
  test(`panel: “Surrounding lines” centres line ${job}, which has a stack trace, at ${width} px`, async () => {
    const w = await open(width, job);
    for (const button of ["Surrounding lines", "All sources"]) {
      await click(w, button);
      await w.text(".near:last-child", new RegExp(`job ${job + 10} `));
      const [list, line] = [await box(w, "#list"), await box(w, ".around .own")];
      const offCentre = line.y + line.height / 2 - list.y - list.height / 2;
      assert.ok(Math.abs(offCentre) < 22, `${button}: ${offCentre} px`);
    }
    await w.close();
  });
}

test("panel: surrounding lines can be opened too, and text in the panel can be used as a filter", async () => {
  const w = await open(1366, 190);
  await w.page.keyboard.press("c");
  await w.text(".near:last-child", /job 200/);
  await w.page.keyboard.press("ArrowDown");
  await shows(w, 191);
  await w.page.getByText("job 188 done").click();
  await shows(w, 188);
  await w.page.locator(".whole").evaluate((e) => getSelection()!.selectAllChildren(e));
  await click(w, "Exclude");
  await w.page.waitForURL(/not=job\+188\+done/);
  await w.close();
});

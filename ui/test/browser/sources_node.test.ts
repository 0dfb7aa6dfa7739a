// Tests the surrounding lines and the sidebar on a real node whose sources write at very different rates.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";
const now = Date.now();

let node: Oklog;
let browser: Browser;
const open = (query: string, width = 1366) => Watched.open(browser, `${node.page}?${query}`, { viewport: { width, height: 768 } });
const numbered = (name: string, count: number) => Array.from({ length: count }, (_, i) => `${name} step ${i}.`);

// The lines are spread evenly over `seconds`, and end `agoSeconds` before the test began.
function stream(labels: object, lines: readonly string[], agoSeconds = 600, seconds = 60): object {
  const timeOf = (i: number) => Math.round(now - 1000 * (agoSeconds + seconds * (1 - i / lines.length)));
  return { stream: labels, values: lines.map((line, i) => [`${timeOf(i)}000000`, line]) };
}

before(async () => {
  if (skip) return;
  [node, browser] = await Promise.all([Oklog.start(program!), launch()]);
  const pod = (app: string, name: string) => ({ host: "machine1", namespace: "shop", app, pod: name });
  const logger = (name: string) => ({ "service.name": "billing", "otel.scope.name": name, "otel.scope.attributes": "tier", tier: name });
  const requests = Array.from({ length: 40 }, (_, i) => `served status=${i % 4 ? 200 : 502} path=/tea/${i % 3}`);
  const streams = [
    stream(pod("till", "till-0"), numbered("till", 50)),
    stream(pod("till", "till-1"), numbered("replica", 50)),
    stream({ ...pod("till", "till-0"), container: "proxy" }, numbered("proxy", 400)),
    stream(logger("invoices"), numbered("invoices", 50)),
    stream(logger("database"), numbered("database", 30)),
    stream({ app: "nightly" }, numbered("nightly", 3), 600, 2400),
    stream({ app: "web" }, requests, 120),
    stream({ app: "web" }, numbered("retry", 1500), 60, 2),
  ];
  const sent = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ streams }) };
  assert.ok((await fetch(`http://${node.api}/loki/api/v1/push`, sent)).ok);
  for (const name of ["first", "second"]) await node.forward(numbered(name, 30).map((line) => `jobs ${line}\n`).join(""));
});
after(() => (skip ? undefined : Promise.all([browser.close(), node.stop()])));

async function openContext(text: string, width?: number): Promise<Watched> {
  const w = await open(`q=${text}`, width);
  await w.text("#count", /^1 line$/);
  await w.page.locator(".row .line").click();
  await w.page.getByRole("button", { name: "Surrounding lines" }).click();
  return w;
}

// Waits until the list has the lines that `oklog query -B linesBefore -A 10` prints.
async function showsContext(w: Watched, text: string, linesBefore: number): Promise<void> {
  const response = await fetch(`http://${node.api}/store/query?q=${text}&before=${linesBefore}&after=10&order=asc&format=json`);
  const expected = (await response.text()).trim().split("\n").flatMap((row) => (JSON.parse(row) as { line?: string }).line ?? []);
  assert.ok(expected.length > 10);
  await w.text("#list", new RegExp(`${expected[0]}.*${expected.at(-1)}`));
  assert.deepEqual(await w.lines(), expected);
}

for (const [source, text] of [["one container of a pod", "till step 25."], ["all loggers of a process", "invoices step 25."], ["one connection", "second step 3."]] as const) {
  test(`context: the lines from the same source are those of ${source}, as with query -C`, { skip }, async () => {
    const w = await openContext(text);
    await showsContext(w, text, 10);
    if (source !== "one connection") {
      await w.page.getByRole("button", { name: "10 more before" }).click();
      await showsContext(w, text, 20);
    }
    await w.close();
  });
}

test("context: a quiet source has surrounding lines even if they are many minutes apart", { skip }, async () => {
  const w = await openContext("nightly step 1.");
  await w.text("#list", /nightly step 0.*nightly step 2/);
  await w.close();
});

for (const width of [1366, 900]) {
  test(`context: the pod is shown beside the open line, at ${width} px`, { skip }, async () => {
    const w = await openContext("till step 25.", width);
    await w.text("#list", /till step 35/);
    const pods = w.page.locator('#list [data-name="pod"]');
    assert.equal(await pods.first().textContent(), "till-0");
    await w.page.getByRole("button", { name: "Same host" }).click();
    await w.text("#list", /till-1/);
    assert.ok(await pods.evaluateAll((cells) => cells.every((cell) => cell.clientWidth > 0 && cell.scrollWidth <= cell.clientWidth)));
    await w.close();
  });
}

test("side: a burst of 1,500 lines without fields does not remove the other lines' fields from the sidebar", { skip }, async () => {
  const w = await open("where=app=web");
  await w.text("#side", /status200.*502.*path\/tea/);
  await w.close();
});

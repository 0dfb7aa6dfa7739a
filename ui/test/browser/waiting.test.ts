// Tests that the web UI stops saying "searching" or "counting" when the work has ended, whatever the outcome.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, ndjson, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const numbered = (n: number) => Array.from({ length: n }, (_, i) => ({ line: `line ${i}` }));
const isAtRest = (w: Watched) => w.text("main", /^(?!.*(searching|counting|loading) …)/s);

test("waiting: the sidebar and the comparison stop counting after a search has failed", async () => {
  mock.holds(...numbered(3));
  mock.fields = (_p, res) => json(res, { fields: [{ name: "user", lines: 1000, values: [{ value: "u1", lines: 170 }] }], sample: { lines: 1000, of: 1000 } });
  const w = await Watched.open(browser, `${home}?q=&compare=1d`);
  await w.text("#side", /user/);
  mock.query = (_p, res) => void res.writeHead(400).end("cannot read the time");
  await w.ask("line");
  await w.text("#state", /^failed$/);
  await w.page.locator("#side summary", { hasText: "user" }).click();
  await w.page.getByRole("button", { name: "Count all lines" }).waitFor();
  await w.text(".earlier", /A day earlier/);
  await isAtRest(w);
  await w.close(/400/);
});

test("waiting: the histogram stops counting if the node reports an error halfway", async () => {
  mock.holds(...numbered(3));
  const responses = [{ from_ms: 0, width_ms: 1, total: 1, counts: [1], done: false }, { error: "the query was cancelled" }];
  let finish = () => {};
  mock.histogram = (_p, res) => {
    res.writeHead(200).write(`${JSON.stringify(responses[0])}\n`);
    finish = () => res.end(`${JSON.stringify(responses[1])}\n`);
  };
  const w = await Watched.open(browser, home);
  await w.text("#bars", /counting …/);
  finish();
  await w.text("#bars", /not all lines could be counted/);
  await isAtRest(w);
  await w.close();
});

test("waiting: the Numbers tab stops loading if the lines have no fields", async () => {
  mock.holds(...numbered(3));
  const w = await Watched.open(browser, `${home}?q=&tab=numbers&stat=p95`);
  await w.text(".tab", /None of the newest lines has a numeric field/);
  await w.close();
});

test("waiting: Live survives a jump to its first line and a search further back, and then continues", async () => {
  mock.holds(...numbered(1200));
  const w = await Watched.open(browser, `${home}?q=&live=true`);
  await w.text("#state", /^live$/);
  await w.page.locator("#list").press("Home");
  await w.text(".row .line", /^line 0$/);
  await w.text("#state", /^live$/);
  await w.page.getByRole("button", { name: "Search further back" }).click();
  await w.page.waitForURL(/window=/);
  await w.text("#state", /^live$/);
  await w.text(".row .line", /^line 0$/);
  mock.stream = (_p, res) => void ok(res).write(ndjson({ line: "the newest line" }));
  await w.page.getByRole("button", { name: "Continue" }).click();
  await w.page.getByText("the newest line").waitFor();
  await w.text("#state", /^live$/);
  assert.ok(mock.last("stream").has("from"), "The stream must include the lines that arrived while it was connecting.");
  await w.close();
});

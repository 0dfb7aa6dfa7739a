// Tests drop rules, which are created from a pattern, listed with the retention rules, and named in query results.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const since = "2026-11-21T10:00:00Z";
const named = { coverage: "full", missing: [], given_up_details: [{ kind: "drop_rule" }], given_up: [`the drop rule health has been dropping lines since ${since}: -topic web`] };
const button = (w: Watched, name: string) => w.page.getByRole("button", { name, exact: true });

test("drop: a drop rule can be created from a log pattern, appears next to the retention rules, and can be removed", async () => {
  const changes: object[] = [];
  mock.patterns = (_p, res) => json(res, { patterns: [{ id: "a1", pattern: "GET /healthz <*>", lines: 3, first: since, last: since }], distinct: 1, answer: named });
  mock.others.set("/-/keep", (_p, res) => json(res, { default: { disk_s: 86_400 }, topics: [] }));
  mock.others.set("/-/drop/plan", (p, res) => {
    if (p.get("keep") === "some") return void res.writeHead(400).end("keep: expected a share\n");
    json(res, { lines: 1200, bytes: 50_000, of_lines: 4000, examples: ["GET /healthz 200"], objections: [{ text: "the alert up needs them" }] });
  });
  mock.others.set("/-/drop", (p, res, { method }) => {
    if (method !== "GET") changes.push({ method, ...Object.fromEntries(p) });
    json(res, { rules: changes.length === 1 ? [{ name: "health", flags: "-topic web -keep 1%", since, took: { lines: 7, bytes: 300 } }] : [] });
  });
  const w = await Watched.open(browser, home + "?q=GET&tab=patterns&topic=web&where=user!%3Da+b&where=_pattern!%3Db2");
  await w.text("#notices", /^Drop rules may have dropped/);
  await w.screenshot("drop-pattern");
  await w.page.getByTitle("Drop these …").click();
  await w.page.getByLabel("Name").fill("health");
  await w.page.getByLabel("Keep a sample").fill("some");
  await w.text("dialog .preview", /expected a share/);
  assert.equal(await button(w, "Save").isDisabled(), true);
  await w.page.getByLabel("Keep a sample").fill("1%");
  await w.text("dialog .preview", /dropped 1,200 of 4,000 lines \(50 kB\)\.GET \/healthz 200.*the alert up needs them/);
  await w.screenshot("drop-form");
  await button(w, "Save anyway").click();
  await w.text("dialog form tbody tr", /^health-topic web -keep 1%since 2026-11-21 11:00:007300 B/);
  await button(w, "Remove health").click();
  await w.screenshot("drop-rules");
  await button(w, "Delete health").click();
  await w.text("dialog form", /^Drop rulesNew drop rule$/);
  assert.deepEqual(changes, [
    { method: "PUT", name: "health", topic: "web", search: '"GET" -user="a b" _pattern=a1', keep: "1%", anyway: "1" },
    { method: "DELETE", name: "health" },
  ]);
  await w.close(/status of 400/);
});

test("drop: if drop rules may explain an empty result, the UI names them instead of reporting lost lines", async () => {
  mock.query = (_p, res) => void ok(res).end(JSON.stringify(named) + "\n");
  const w = await Watched.open(browser, home + "?q=healthz");
  await w.text("#notices", /^Drop rules may have dropped lines in this time range\.the drop rule health has been dropping lines since 2026-11-21 11:00:00: -topic web$/);
  await w.close();
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { readReport } from "../../src/node/findings.ts";
import { causeOf, eventText, slowElsewhere, titleOf } from "../../src/view/changes/texts.ts";
import { words } from "../../src/words/words.ts";
import { zh } from "../../src/words/zh.ts";

const finding = (j: object) => readReport({ findings: [j] })!.findings[0]!;

test("changes: each finding has the same title in the UI as in `oklog changes`, and always names its services", () => {
  const silent = { kind: "silent", title: "fell silent" };
  assert.equal(titleOf(finding(silent)), "all services: fell silent");
  assert.equal(titleOf(finding({ kind: "failed", level: "fatal", service: "shop", title: "crashed" })), "shop: crashed");
  assert.equal(titleOf(finding({ ...silent, services: ["web", "db"] })), "web, db: fell silent");
  const slower = finding({ kind: "slower", service: "web", title: "slower for path=/a", name: "path", value: "/a" });
  assert.equal(titleOf(slower), "web: slower for path=/a");
  const quieter = finding({ kind: "silent", service: "web", title: "far fewer lines than usual", lines: 3 });
  assert.equal(titleOf(quieter), "web: far fewer lines than usual");
  words.value = zh;
  try {
    assert.equal(titleOf(slower), "web: 变慢 · path=/a");
    assert.equal(titleOf(finding({ ...silent, services: ["web", "db"] })), "web, db: 日志中断");
    assert.equal(titleOf(quieter), "web: 日志骤减");
  } finally {
    words.value = {};
  }
});

test("changes: an event that preceded a detected change is shown as its name followed by its time", () => {
  const event = { service: "checkout", name: "version", value: "2.14.0", at: "2026-11-21T07:28:00Z" };
  assert.match(eventText(finding({ just_before: [event] }).justBefore[0]!), /^checkout version=2\.14\.0 · .*\d\d:\d\d$/);
});

test("changes: a long cause loses its exception's type first and then its middle, but never its end", () => {
  const f = finding({ summary: "failed ← DaoException: no tier ← PoolException: main - Connection is not available" });
  assert.equal(causeOf(f, 60), "PoolException: main - Connection is not available");
  assert.equal(causeOf(f, 40), "main - Connection is not available");
  assert.equal(causeOf(f, 32), "…- Connection is not available");
  assert.equal(causeOf(f, 24), "…is not available");
  assert.equal(causeOf(f, 21), "main - …not available");
});

test("changes: a slow customer's card names a path that is slow at the same time, unless that would hide a deployment", () => {
  const slow = (name: string, value: string, more = {}) => ({ slower: {}, name, value, since: "2026-11-21T07:30:00Z", ...more });
  const deployed = { just_before: [{ name: "version", value: "2", at: "2026-11-21T07:28:00Z" }] };
  const over = slow("path", "/old", { since: "2026-11-21T07:00:00Z", until: "2026-11-21T07:10:00Z" });
  const error = finding({ ...deployed, symptoms: [over, slow("customer", "acme"), slow("path", "/quote")] });
  const customer = finding(slow("customer", "acme", deployed));
  assert.equal(slowElsewhere(customer, [error, customer])?.value, "path=/quote");
  assert.equal(slowElsewhere(customer, [customer, error]), undefined);
  assert.equal(slowElsewhere(error, [customer, error]), undefined);
});

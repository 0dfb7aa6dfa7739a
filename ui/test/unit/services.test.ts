import assert from "node:assert/strict";
import { test } from "node:test";
import { readSample } from "../../src/node/fields.ts";
import { readReport } from "../../src/node/findings.ts";
import { rankServices, readVolumes } from "../../src/state/services.ts";

const values = { "web,info": [900], "db,error": [50], "pay,error": [1], "cron,": [3], ",warn": [2] };
const volumes = readVolumes({ from_ms: 0, width_ms: 1, total: 967, counts: [967], by: { values, none: [4], others: [7] } })!;

test("services: lines without a service or level are counted, and omitted groups are reported", () => {
  assert.deepEqual([volumes.byService.get(""), volumes.byService.get("cron"), volumes.omitted], [{ warn: [2], "": [4] }, { "": [3] }, 7]);
});

test("services: a worrying finding outranks many errors, and a silent service is listed although it has no lines", () => {
  const findings = [{ kind: "silent", service: "mail" }, { kind: "more", level: "info", service: "cron" }, { kind: "new", level: "error", service: "pay" }];
  assert.deepEqual(rankServices(volumes, readReport({ findings }), true).map((s) => s.name), ["mail", "pay", "db", "", "web", "cron"]);
});

test("services: a sample keeps a derived service apart from the fields that the sidebar lists", () => {
  const sampleWith = (derived: boolean) => readSample({ sample: { lines: 1, of: 9 }, fields: [{ name: "service", lines: 1, derived }] })!;
  assert.deepEqual([sampleWith(true).fields, sampleWith(true).service?.name], [[], "service"]);
  assert.deepEqual([sampleWith(false).fields.length, sampleWith(false).service], [1, undefined]);
});

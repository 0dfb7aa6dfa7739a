import assert from "node:assert/strict";
import { test } from "node:test";
import { parseLine } from "../../src/node/record.ts";
import { zone } from "../../src/search/clock.ts";
import { notices, sayCoverage } from "../../src/state/notices.ts";
import { forgetSources, saySources, writtenUntil } from "../../src/state/sources.ts";

function said(sources: object) {
  const p = parseLine(JSON.stringify({ coverage: "full", missing: [], sources }));
  assert.equal(p.kind, "coverage");
  return p.kind === "coverage" ? p.coverage.sources : undefined;
}

const past = "2026-01-02T12:03:04.5Z";

test("sources: if no host is lagging, the UI shows next to the line count how up to date the result is", () => {
  zone.value = "UTC";
  saySources(said({ hosts: 3, complete: 3, complete_until: past }));
  assert.equal(writtenUntil.value, "complete up to 2026-01-02 12:03:04");
  assert.deepEqual(notices.value, []);
  // A later request for older lines does not change the "complete up to" time.
  saySources(said({ hosts: 3, complete: 3, complete_until: past, to_the_end: true }));
  assert.equal(writtenUntil.value, "complete up to 2026-01-02 12:03:04");
  forgetSources();
  assert.equal(writtenUntil.value, "");
});

test("sources: a notice names the hosts that still have queued lines", () => {
  zone.value = "UTC";
  const holding = [
    { host: "web7", lines: 1208, until: "2026-01-02T11:40:12Z" },
    { host: "<b>", lines: 0, silent: true },
    { lines: 3 },
  ];
  saySources(said({ hosts: 213, complete: 210, complete_until: past, holding, more: 1 }));
  assert.equal(writtenUntil.value, "");
  assert.equal(notices.value.length, 1);
  const [notice] = notices.value;
  assert.equal(notice?.text, "Complete up to 2026-01-02 12:03:04 for 210 of 213 hosts");
  assert.deepEqual(notice?.details, [
    "web7 has 1,208 lines queued since 2026-01-02 11:40:12",
    "<b>: unknown (not responding)",
    "and 1 more",
  ]);
  forgetSources();
  assert.deepEqual(notices.value, []);
});

test("sources: a notice names the hosts if all of them are late", () => {
  zone.value = "UTC";
  saySources(said({ hosts: 1, complete: 1, complete_until: past, late: true, late_hosts: ["web1", 7] }));
  assert.deepEqual(notices.value[0]?.details, ["web1: complete only up to 2026-01-02 12:03:04"]);
  forgetSources();
});

test("sources: the UI shows nothing about lagging hosts if an older node does not report them", () => {
  const p = parseLine('{"coverage":"full","missing":[]}');
  assert.ok(p.kind === "coverage" && p.coverage.sources === undefined);
  saySources(undefined);
  saySources(said({ hosts: 0 }));
  assert.equal(writtenUntil.value, "");
  assert.deepEqual(notices.value, []);
});

test("coverage: a result that is not partial still warns about an unreachable ingester", () => {
  const coverageNotice = (coverage: string, kinds: string[]) => {
    const parsed = parseLine(JSON.stringify({ coverage, missing: kinds, missing_details: kinds.map((kind) => ({ kind })) }));
    if (parsed.kind === "coverage") sayCoverage(parsed.coverage, NaN);
    return notices.value.find((notice) => notice.about === "coverage");
  };
  for (const coverage of ["full", "degraded"]) {
    const notice = coverageNotice(coverage, ["ingester_unreachable", "node_down"]);
    assert.match(notice?.text ?? "", /an unreachable node may hold more/);
    assert.deepEqual(notice?.details, ["ingester_unreachable"]);
  }
  assert.match(coverageNotice("degraded", ["node_down"])?.text ?? "", /the result is complete/);
  assert.equal(coverageNotice("full", []), undefined);
});

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { readCalculation } from "../../src/node/calc.ts";
import type { Field } from "../../src/node/fields.ts";
import { nameFor } from "../../src/node/saved.ts";
import { ask } from "../../src/search/ask.ts";
import { zone } from "../../src/search/clock.ts";
import { where, type Condition } from "../../src/search/condition.ts";
import { earlierSpans, shiftOf } from "../../src/search/earlier.ts";
import { leftOutPatterns, onlyPattern, withoutPattern } from "../../src/search/pattern_condition.ts";
import { emptySearch, fromAddress, toAddress } from "../../src/search/search.ts";
import { everySpan } from "../../src/search/spans.ts";
import { unitOf } from "../../src/search/statistic.ts";
import type { View } from "../../src/search/view.ts";
import { tableOf, withCurves } from "../../src/state/numbers.ts";
import { groupingFields, hasMeasurement, numericFields } from "../../src/state/numeric_fields.ts";
import { countsBehind } from "../../src/state/shadow.ts";
import { growth, measured } from "../../src/words/quantities.ts";

const hour = 3_600_000;

afterEach(() => (zone.value = ""));

test("view: the view settings are saved in a link unless they are the defaults, and are never sent to the node", () => {
  const view: View = { tab: "numbers", against: "time", compare: "7d", sort: "ms", rank: "growth", since: "version=1.2", stat: "sum", field: "a&b", condition: "a>1", by: "path" };
  const search = { ...emptySearch, view };
  assert.deepEqual(fromAddress(toAddress(search)).search.view, view);
  assert.equal(toAddress(emptySearch), "?q=&window=1h");
  assert.equal(ask("histogram", search), ask("histogram", emptySearch));
});

test("view: an unknown view setting in a URL is reported", () => {
  const { search, error } = fromAddress("?q=&compare=2h");
  assert.equal(error, "This link has an invalid compare=2h. Use one of 1h, 1d, 7d.");
  assert.equal(search.view.compare, "");
});

test("shadow: the time buckets of the earlier comparison period line up with the bars at any bar width", () => {
  zone.value = "Asia/Kolkata";
  const firstSpan = (from: number, { every, zone }: Record<string, string>) => from - ((from + 1000 * Number(zone)) % parseInt(every!));
  for (const hours of [0.1, 1, 12, 72, 168, 720, 2400]) {
    for (const compare of ["1h", "1d", "7d"] as const) {
      const to = Date.parse("2026-11-21T10:17:03.456Z");
      const range = { from: to - hours * hour, to };
      const shift = shiftOf(compare, range);
      const asked = earlierSpans(range, shift, 100);
      assert.equal(firstSpan(Date.parse(asked.from!), asked) + shift, firstSpan(range.from, everySpan(range, 100)), `${hours} ${compare}`);
      assert.ok(Number.isInteger(Number(asked.zone)) && Math.abs(Number(asked.zone)) <= 86_400);
    }
  }
});

test("shadow: comparing with the previous day uses the same local time, even across the end of summer time", () => {
  zone.value = "Europe/Berlin";
  const to = Date.parse("2026-10-25T11:00:00Z");
  assert.deepEqual([shiftOf("1d", { from: 0, to }), shiftOf("1h", { from: 0, to })], [25 * hour, hour]);
});

test("shadow: the counts of the comparison period are matched to the bars by time, not by array position", () => {
  const spans = (from: number, counts: number[], width = 10) => ({ from, width, counts, topics: {} });
  assert.deepEqual(countsBehind(spans(110, [0, 0, 0]), spans(100, [1, 2, 3])), [2, 3, 0]);
  assert.equal(countsBehind(spans(100, [0]), spans(100, [1], 20)), undefined);
});

test("patterns: a search can exclude many log patterns without exceeding the node's limits, or select a single pattern", () => {
  let all: Condition[] = [where("level=warn")];
  for (let i = 0; i < 300; i++) all = withoutPattern(withoutPattern(all, `a${i}-4`), "a0-4");
  assert.deepEqual(all.map((c) => c.text.split(",").length), [1, 256, 44]);
  assert.equal(new Set(leftOutPatterns(all)).size, 300);
  assert.deepEqual(onlyPattern(all, "b1").map((c) => c.text), ["level=warn", "_pattern=b1"]);
});

test("numbers: a time bucket with no data is drawn as a gap, and a group with no numeric values is left out of the chart", () => {
  const functions = [{ unit: "seconds", exact: false }, { exact: true }];
  const rows = [{ value: "/a", lines: 3, results: [2, 1] }, { none: true, lines: 9, results: [null, null] }];
  const table = tableOf(readCalculation({ functions, rows, fields: [{ not_numbers: 2, other_units: 1 }] })!, ["p95", "avg"]);
  assert.deepEqual([table.unit, table.skipped, table.estimated, table.groups.length], ["seconds", 3, ["p95"], 1]);
  const spans = [{ value: "/a", from_ms: 100, lines: 1, results: [0] }, { value: "/a", from_ms: 120, lines: 2, results: [2] }];
  const drawn = withCurves(table, readCalculation({ functions, rows: spans, from_ms: 100, width_ms: 10 })!, { from: 105, to: 135 });
  assert.deepEqual([drawn.groups[0]!.points, drawn.spans!.counts], [[0, null, 2, null], [1, 0, 2, 0]]);
});

test("numbers: a rate is 0 if there are no lines, and does not dip in a time bucket that is only partly within the time range", () => {
  const rows = [100, 110, 130].map((ms) => ({ from_ms: ms, lines: 1, results: [ms === 110 ? 8 : 4] }));
  const answer = readCalculation({ functions: [{}], rows, from_ms: 100, width_ms: 10 })!;
  assert.deepEqual(withCurves(tableOf(answer, ["rate"]), answer, { from: 105, to: 131 }).groups[0]!.points, [8, 8, 0, null]);
});

test("numbers: a field's unit is inferred from its name", () => {
  const all = ["p95(duration_ms)", "avg(tookMs)", "sum(bytes)", "max(items)", "avg(status)", "count(distinct took_ms)", "rate"];
  assert.deepEqual(all.map((calc) => measured(1500, unitOf(calc))), ["1.5 s", "1.5 s", "1.5 kB", "1,500", "1,500", "1,500", "1,500/s"]);
});

test("numbers: when suggesting fields to chart, the UI lists durations first and IDs last, and omits text fields", () => {
  const field = (name: string, ...values: string[]): Field => ({ name, lines: 100, exact: false, values: values.map((value) => ({ value, lines: 45 })) });
  const all = [field("user.id", "7"), field("size", "3kB"), field("ip", "10.0.0.1"), field("wait", "1m2.5s"), field("path", "/"), field("tier", "a", "b")];
  assert.deepEqual(numericFields(all), ["wait", "size", "user.id"]);
  const meaningless = [field("data", "1073741823"), field("seatType", "2", "3"), field("create_time", "1797760800"), field("id.orig_p", "443"), field("percent", "1.0")];
  assert.deepEqual([hasMeasurement(meaningless), hasMeasurement([field("queueDepth", "4", "9", "2")])], [false, true]);
  assert.deepEqual(groupingFields(all, "wait").slice(0, 2), ["path", "tier"]);
});

test("numbers: calculated values and their changes are formatted compactly", () => {
  assert.deepEqual([0, 0.000012, 0.25, 5, 600].map((n) => measured(n, "seconds")), ["0 s", "0.012 ms", "250 ms", "5 s", "10 min"]);
  assert.deepEqual([0.00123456, 32.44, -5000.4, 2.5e6].map((n) => measured(n, "")), ["0.00123", "32.4", "−5,000", "2.5M"]);
  assert.deepEqual([growth(100, 112), growth(100, 100), growth(100, 0), growth(3, 13)], ["+12 %", "±0 %", "−100 %", "×4.3"]);
});

test("saved: the title of every saved search maps to a valid, unique and stable document name", () => {
  const titles = ["Bank errors", "bank errors!", "支付失败", "登录失败", "-", "x y".repeat(60), "../a"];
  const names = titles.flatMap((title) => [nameFor(title), nameFor(title, 1)]);
  for (const name of names) assert.match(name, /^[a-z0-9][a-z0-9-]{0,63}$/);
  assert.equal(new Set(names).size, names.length);
  assert.match(nameFor("Bank errors"), /^bank-errors-\w{6}$/);
  assert.equal(nameFor("支付失败"), names[4]);
});

test("numbers: a share has a gap where there are no lines, and is never rounded to 0% or 100%", () => {
  const rows = [{ from_ms: 0, lines: 4, results: [0] }, { from_ms: 1, lines: 0, results: [null] }];
  const shares = readCalculation({ functions: [{ unit: "percent" }], from_ms: 0, width_ms: 1, rows })!;
  assert.deepEqual(withCurves(tableOf(shares, ["percent"]), shares, { from: 0, to: 2 }).groups[0]!.points, [0, null, null]);
  assert.deepEqual([0.001, 33.333, 99.97, 99.99999, 100].map((n) => measured(n, "percent")), ["0.001%", "33.3%", "99.97%", "99.999%", "100%"]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { differencesOf } from "../../src/state/differences.ts";

const tally = (total: number, lines: Record<string, number>) =>
  ({ total, values: Object.entries(lines).map(([value, n]) => ({ value, lines: n })) });

test("differences: the selected lines are compared only with the other lines, and a value that only the other lines have is reported too", () => {
  assert.deepEqual(differencesOf("zone", tally(100, { a: 75, c: 25 }), tally(1100, { a: 105, b: 720, c: 275 }), true), [
    { name: "zone", value: "a", share: 0.75, otherShare: 0.03 },
    { name: "zone", value: "b", share: 0, otherShare: 0.72 },
  ]);
});

test("differences: no difference is reported for random variation, for nearly equal percentages, or if there are no other lines", () => {
  assert.deepEqual(differencesOf("id", tally(100, { a: 3 }), tally(1e5, {}), false), []);
  assert.deepEqual(differencesOf("zone", tally(4, { a: 3, b: 1 }), tally(1000, { a: 400, b: 1 }), false), []);
  assert.deepEqual(differencesOf("zone", tally(1e6, { a: 510_000 }), tally(1e6, { a: 500_000 }), false), []);
  assert.deepEqual(differencesOf("zone", tally(100, { a: 75 }), tally(100, { a: 75 }), true), []);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { LogRecord } from "../../src/node/record.ts";
import { Lines } from "../../src/state/lines.ts";

const record = (n: number, line = String(n)): LogRecord => ({
  ulid: String(n).padStart(26, "0"),
  time: 0,
  topic: "",
  line,
  continuation: false,
});
const records = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, i) => record(from + i));
const texts = (l: Lines) => l.all.map((one) => one.line);

test("lines: overlapping pages and live lines are deduplicated and sorted, in whatever order they arrive", () => {
  const l = new Lines();
  for (const [from, to] of [
    [50, 60],
    [40, 51],
    [59, 70],
    [45, 65],
    [0, 5],
    [2, 45],
  ] as const) {
    const batch = records(from, to);
    l.add(from % 2 === 0 ? batch : batch.reverse());
  }
  assert.deepEqual(
    texts(l),
    records(0, 70).map((r) => r.line),
  );
  assert.equal(new Set(l.all.map((one) => one.key)).size, 70);
});

test("lines: two different texts with the same ULID are kept as two lines", () => {
  const l = new Lines();
  assert.equal(l.add([record(1, "a"), record(1, "b"), record(1, "a")]).length, 2);
  assert.equal(l.add([record(1, "b"), record(1, "c")]).length, 1);
  assert.deepEqual(texts(l), ["a", "b", "c"]);
});

test("lines: a list that exceeds its limit drops lines from the requested end, but always keeps at least one", () => {
  const limits = { rows: 100, chars: 1e6 };
  const l = new Lines();
  l.add(records(0, 100));
  assert.equal(l.isOver(limits), false);
  l.add(records(100, 150));
  assert.equal(l.isOver(limits), true);
  l.trim("oldest", limits);
  assert.deepEqual([l.all.length, l.first!.line, l.last!.line], [90, "60", "149"]);
  l.trim("newest", { rows: 10, chars: 1e6 });
  assert.deepEqual([l.all.length, l.first!.line], [9, "60"]);
  l.add([record(200, "x".repeat(5000))]);
  l.trim("oldest", { rows: 100, chars: 1000 });
  assert.deepEqual([l.all.length, l.isOver({ rows: 100, chars: 6000 })], [1, false]);
});

test("lines: a longer sorted result keeps its order, and the keys of the lines that were already loaded", () => {
  const batch = (ulids: string) => [...ulids].map((ulid) => ({ ulid, time: 0, topic: "web", line: "", continuation: false }));
  const lines = new Lines();
  const first = lines.replace(batch("CA"));
  assert.deepEqual(lines.replace(batch("CAB")).slice(0, 2), first);
  assert.deepEqual(lines.all.map((l) => l.ulid), ["A", "B", "C"]);
});

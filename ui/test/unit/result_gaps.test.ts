import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import type { readAnswer } from "../../src/node/answer.ts";
import type { Coverage } from "../../src/node/record.ts";
import { emptySearch } from "../../src/search/search.ts";
import { LiveResults } from "../../src/state/live_results.ts";
import { clearNotices, notices } from "../../src/state/notices.ts";
import { Results } from "../../src/state/results.ts";

const full: Coverage = { state: "full", missing: [] };
const partial: Coverage = { state: "partial", missing: ["store n2 did not respond"] };
const head = { coverage: full, from: 0, to: 1 };

const shownGaps = () => notices.value.find((n) => n.about === "coverage" && n.partial)?.details;

// Returns a reader whose responses have no lines, and end with these summaries in turn.
function responding(...summaries: Coverage[]): typeof readAnswer {
  return (_url, _signal, sink) => {
    sink.begin(head);
    sink.coverage(summaries.shift() ?? full);
    return Promise.resolve({ kind: "done" });
  };
}

afterEach(clearNotices);

test("results: a complete page does not hide the gaps of an earlier page", async () => {
  await new Results(emptySearch, { at: "01KAHX3V5Q8N9T1ZP6V2S4M7KC" }, responding(partial, full)).run();
  assert.deepEqual(shownGaps(), partial.missing);
});

test("live: the notice disappears when the stream has filled its own gap", () => {
  const view = new LiveResults(emptySearch);
  view.begin(head);
  view.coverage(partial);
  assert.deepEqual(shownGaps(), partial.missing);
  view.coverage(full);
  assert.equal(shownGaps(), undefined);
});

test("live: a new stream does not hide the gaps of the previous one", () => {
  const view = new LiveResults(emptySearch);
  view.begin(head);
  view.coverage(partial);
  view.connecting(() => {});
  view.begin(head);
  assert.deepEqual(shownGaps(), partial.missing);
});

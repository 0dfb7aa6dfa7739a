import assert from "node:assert/strict";
import { test } from "node:test";
import { removeDocument, writeDocument } from "../../src/node/documents.ts";
import { readStanding, unresolved } from "../../src/node/standing.ts";
import { questionOf, searchOf } from "../../src/search/question.ts";
import { emptySearch } from "../../src/search/search.ts";
import { durationMs, judge, judgeCalculated, ruleOf, spansFor, type Rule } from "../../src/standing/rule.ts";
import { documentOf, typedOf } from "../../src/standing/typed.ts";
import { differingKeys } from "../../src/view/agents/differences.tsx";
import { knownLagS } from "../../src/view/standing/state.ts";

const minute = 60_000;
const rule = (more: Partial<Rule>): Rule => ({ overMs: 5 * minute, forMs: 0, ...more });
const counts = (...n: number[]) => ({ from: 0, width: minute, counts: n, topics: {} });
const all = (minutes: number) => ({ from: 0, to: minutes * minute });

test("standing: a search is saved in a rule without its time range, and can be converted back to the original search", () => {
  const conditions = [{ kind: "where", text: "env=prod" }, { kind: "not", text: "health check" }] as const;
  const off = { kind: "where", text: "host=web1", off: true } as const;
  const s = { ...emptySearch, q: "OutOf.*", regex: true, conditions: [...conditions, off], window: "1d", live: true } as const;
  const question = questionOf(s);
  assert.equal(question, "q=OutOf.*&regex=true&where=env%3Dprod&not=health+check&audit=no");
  assert.deepEqual(searchOf(question), { ...emptySearch, q: "OutOf.*", regex: true, conditions });
  assert.equal(questionOf(emptySearch), "audit=no");
  // The command-line tools may save a query in this form.
  assert.deepEqual(searchOf("q=a.b&q=c&and=%2B&from=1h"), {
    ...emptySearch, q: "a\\.b|c", regex: true, conditions: [{ kind: "and", text: "\\+" }],
  });
});

test("standing: an alert preview counts lines in a sliding window, and fires again only after a full window without firing", () => {
  const lines = counts(0, 2, 2, 0, 0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0);
  const { lines: inWindow, times } = judge(lines, rule({ more: 3 }), false, all(16));
  assert.deepEqual(inWindow, [0, 2, 4, 4, 4, 4, 2, 0, 9, 9, 9, 9, 9, 0, 0, 0]);
  assert.equal(times, 1, "the second one came too soon to be another");
  assert.equal(judge(counts(9, ...Array<number>(12).fill(0), 9), rule({ more: 3 }), false, all(14)).times, 2);
  assert.equal(judge(lines, rule({ more: 3, forMs: 5 * minute }), false, all(16)).times, 0);
  assert.equal(judge(lines, rule({ fewer: 1 }), false, { from: 5 * minute, to: 16 * minute }).times, 2);
});

test("standing: an alert that is grouped by a field evaluates each value of that field separately", () => {
  const levels = { web1: [0, 2, 2, 0], web2: [3, 0, 0, 0], "": [9, 9, 9, 9] };
  const h = { ...counts(3, 2, 2, 0), levels };
  const judged = judge(h, rule({ more: 3 }), true, all(4));
  assert.deepEqual([judged.lines, judged.times], [[3, 3, 4, 4], 1]);
  assert.deepEqual(judge({ ...h, levels: {} }, rule({ more: 3 }), true, all(4)).lines, [0, 0, 0, 0]);
});

test("standing: an alert preview never requests more time buckets than a node allows, whatever its time range and window", () => {
  for (const over of ["1s", "1m", "5m", "1h", "1d", "7d"])
    for (const shown of [1, minute, 60 * minute, 1e10]) {
      const { judged, counted, every } = spansFor(rule({ overMs: durationMs(over) }), { from: 1e12 - shown, to: 1e12 });
      const spans = (counted.to - counted.from) / every;
      assert.ok(spans < 3000 && judged.from - counted.from >= durationMs(over), `${over} in ${shown} ms: ${spans}`);
      assert.ok((judged.to - judged.from) / every >= 50, `${over} in ${shown} ms`);
    }
});

test("standing: saving a rule through the form preserves configuration keys that the form does not support", () => {
  const before = { question: "q=tea", over: "1h30m", more_than: null, fewer_than: 2, expect: ["web1"], settings: { user: "a=b", header: "A: 1\nB: 2" } };
  const typed = typedOf("tea", before);
  assert.deepEqual(documentOf("alert", typed, before, ""), { ...before, by: "", notify: [], paused: false });
  const changed = documentOf("alert", { ...typed, than: "more", lines: "7", notify: " https://a \n\nhttps://b" }, before, "");
  assert.deepEqual([changed.more_than, changed.fewer_than, changed.notify], [7, null, ["https://a", "https://b"]]);
  assert.deepEqual(differingKeys(changed, { ...changed, more_than: 8, by: "host", notify: undefined }), ["more_than", "by", "notify"]);
  assert.deepEqual([ruleOf(before).overMs, ruleOf(before).fewer, ruleOf({}).overMs], [90 * minute, 2, 5 * minute]);
  const sent = documentOf("transfer", { ...typed, to: " es://a/b " }, { question: "" }, "2026-11-21T00:00:00Z");
  assert.deepEqual([sent.to, sent.from], ["es://a/b", "2026-11-21T00:00:00Z"]);
});

test("standing: firing alerts are listed first, and malformed responses are ignored", () => {
  const alert = (by: string, state: string, since: string) => ({ by, state, since, count: 1 });
  const alerts = [alert("a", "unjudged", "2026-11-21T03:00:00Z"), alert("b", "firing", "2026-11-21T01:00:00Z")];
  const more = [alert("c", "resolved", "2026-11-21T04:00:00Z"), alert("d", "firing", "2026-11-21T02:00:00Z")];
  const read = readStanding({ standing: [{ kind: "alert", name: "x", alerts: [...alerts, ...more] }, { kind: "tea" }, 7] });
  assert.equal(read.all.length, 1);
  assert.deepEqual(unresolved(read.all[0]!).map((f) => f.by), ["d", "b", "a"]);
  for (const j of [undefined, null, 7, [], { standing: "x" }]) assert.deepEqual(readStanding(j), { all: [], missing: [] });
});

test("standing: a lag of zero is shown only while an output is running", () => {
  const lag = (state: string, behind_s: number) =>
    knownLagS(readStanding({ standing: [{ kind: "transfer", name: "x", state, behind_s }] }).all[0]!);
  assert.deepEqual([lag("running", 0), lag("retrying", 90)], [0, 90]);
  for (const state of ["paused", "waiting", "retrying"]) assert.equal(lag(state, 0), undefined);
});

test("standing: an alert's mute and pause settings are parsed, and editing the alert preserves its mutes and reminders", () => {
  const until = "2026-11-21T03:00:00Z";
  const mutes = [{ only: "web1", who: "ann", until }];
  assert.deepEqual(readStanding({ standing: [{ kind: "alert", name: "x", mutes, paused_by: "bob" }] }).all[0]!.holds, [
    { paused: false, only: "web1", who: "ann", until: Date.parse(until) },
    { paused: true, only: "", who: "bob", until: NaN },
  ]);
  const before = { question: "q=tea", more_than: 0, repeat: "4h", mutes };
  const saved = documentOf("alert", typedOf("tea", before), before, "");
  assert.deepEqual([saved.repeat, saved.mutes], ["4h", mutes]);
  assert.equal(documentOf("alert", { ...typedOf("tea", before), than: "new" }, before, "").repeat, null);
});

test("standing: a request that changes a rule includes the version that it replaces", async (t) => {
  const sent: unknown[] = [];
  t.mock.method(globalThis, "fetch", async (_url: string, { headers }: RequestInit) => {
    const all = new Headers(headers);
    sent.push([all.get("If-Match"), all.get("If-None-Match")]);
    return Response.json({ name: "oom", version: "8.B", document: {} }, { status: 409 });
  });
  const mine = { kind: "alert", name: "oom", version: "7.A", document: {} } as const;
  const results = [await writeDocument(mine, "7.A", ""), await writeDocument(mine, "", ""), await removeDocument(mine, "")];
  assert.deepEqual(sent, [["7.A", null], [null, "*"], ["7.A", null]]);
  assert.deepEqual(results.map((r) => r.kind === "conflict" && r.other?.version), ["8.B", "8.B", "8.B"]);
});

test("a query with several topics shows the lines from all of them", () => {
  const conditions = (question: string) => searchOf(question).conditions.map((c) => c.text);
  assert.deepEqual(conditions("topic=cart&topic=shop&where=a%3Db"), ["topic~^(cart|shop)$", "a=b"]);
  assert.deepEqual(conditions("topic=shop"), ["topic=shop"]);
});

test("if a team's alert is rejected, the UI shows the error instead of asking for a token", async (t) => {
  const headers = { "Content-Type": "application/problem+json", "X-Oklog-Refusal": "alert_of_other_topics" };
  const answer = (url: string) =>
    url.endsWith("login") ? new Response('{"needs_token":true}') : new Response("{}", { status: 403, headers });
  t.mock.method(globalThis, "fetch", (url: string) => Promise.resolve(answer(url)));
  assert.equal((await writeDocument({ kind: "alert", name: "a", document: {} }, "", "")).kind, "refused");
});

test("standing: editing a rule keeps its share, minimum and working hours, unless the user clears them", () => {
  const during = ["Mon-Fri 08:00-20:00", "Sat,Sun 10:00-12:00"];
  const before = { calc: "percent(status>=500)", above: "5%", min_lines: 20, during, zone: "Asia/Tokyo" };
  const typed = typedOf("errors", before);
  const saved = documentOf("alert", { ...typed, over: "1h" }, before, "");
  assert.deepEqual(saved, { ...saved, ...before });
  const emptied = documentOf("alert", { ...typed, during: " ", minLines: "" }, before, "");
  assert.deepEqual([emptied.during, emptied.zone, emptied.min_lines], [undefined, undefined, undefined]);
  assert.deepEqual(documentOf("alert", typedOf("odd", { new: "7d", during }), {}, "").during, during);
  assert.equal(typedOf("errors", { during }).zone, "UTC");
});

test("standing: in the preview, a window with too few lines neither fires nor resolves an alert", () => {
  const share = ruleOf({ calc: "percent(status>=500)", above: "5%", min_lines: 20, over: "1m" });
  const times = (...windows: [lines: number, percent: number][]) => {
    const rows = windows.map(([lines, percent], i) => ({ group: "all" as const, value: "", values: [], from: i * minute, lines, results: [percent] }));
    return judgeCalculated({ unit: "percent", estimated: [], skipped: 0, from: 0, width: minute, rows }, share, all(rows.length)).times;
  };
  assert.deepEqual([times([19, 50]), times([20, 50], [1, 0], [20, 50]), times([20, 50], [20, 0], [20, 50])], [0, 1, 2]);
});

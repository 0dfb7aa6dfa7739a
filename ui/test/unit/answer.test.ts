import assert from "node:assert/strict";
import { test } from "node:test";
import { readAnswer, silence, type Head, type Sink } from "../../src/node/answer.ts";
import type { Coverage, LogRecord } from "../../src/node/record.ts";
import { ndjson } from "../mock.ts";

class Kept implements Sink {
  lines: string[] = [];
  countedRecords = 0;
  bad = 0;
  said: Coverage[] = [];
  constructor(private readonly wanted = Infinity) {}
  begin(head: Head) {
    this.said.push(head.coverage);
  }
  coverage(c: Coverage) {
    this.said.push(c);
  }
  records(batch: LogRecord[]) {
    this.lines.push(...batch.map((r) => r.line));
    return this.lines.length < this.wanted;
  }
  counted(n: number) {
    this.countedRecords += n;
  }
  malformed(n: number) {
    this.bad += n;
  }
}

function answerOf(chunks: Uint8Array[], end: "close" | "error" = "close", headers = {}) {
  let i = 0;
  const body = new ReadableStream<Uint8Array>({
    pull(c) {
      if (i < chunks.length) c.enqueue(chunks[i++]!);
      else if (end === "close") c.close();
      else c.error(new TypeError("network error"));
    },
  });
  return async () => new Response(body, { status: 200, headers });
}

const bytes = (text: string) => new TextEncoder().encode(text);
const summary = '{"coverage":"full","missing":[]}\n';
const signal = () => new AbortController().signal;

test("answer: records come whole however the bytes are cut", async () => {
  const all = bytes(
    ndjson({ line: "ä€😀" }) + ndjson({ line: "" }) + ndjson({ line: "z" }) + summary,
  );
  for (const size of [1, 2, 3, 7, 64, all.length]) {
    const chunks: Uint8Array[] = [];
    for (let i = 0; i < all.length; i += size) chunks.push(all.slice(i, i + size));
    const kept = new Kept();
    assert.deepEqual(await readAnswer("x", signal(), kept, false, answerOf(chunks)), {
      kind: "done",
    });
    assert.deepEqual(kept.lines, ["ä€😀", "", "z"]);
  }
});

test("answer: a connection that breaks is never a complete answer", async () => {
  const kept = new Kept();
  const o = await readAnswer(
    "x",
    signal(),
    kept,
    false,
    answerOf([bytes(ndjson({ line: "one" }))], "error"),
  );
  assert.equal(o.kind, "broken");
  assert.deepEqual(kept.lines, ["one"]);
});

test("answer: an end in the middle of a record is a broken answer", async () => {
  const cut = ndjson({ line: "one" }) + ndjson({ line: "two" }).slice(0, -5);
  const o = await readAnswer("x", signal(), new Kept(), false, answerOf([bytes(cut)]));
  assert.deepEqual(o, {
    kind: "broken",
    reason: "The response was cut off in the middle of a line.",
  });
});

test("answer: the one to a search is whole when its last line was the summary, and only then", async () => {
  const [one, two] = [ndjson({ line: "one" }), ndjson({ line: "two" })];
  const read = async (text: string, live = false, kept = new Kept()) =>
    (await readAnswer("x", signal(), kept, live, answerOf([bytes(text)]))).kind;
  assert.equal(await read(one + two + summary), "done");
  assert.equal(await read(one + "\n\n" + summary + "\n"), "done", "signs of life are no lines");
  assert.equal(await read(one + two), "broken", "a proxy has made an orderly end of a cut");
  assert.equal(await read(""), "broken");
  assert.equal(await read(summary + one), "broken");
  assert.equal(
    await read(summary + one, false, new Kept(0)),
    "broken",
    "also where lines are only counted",
  );
  assert.equal(await read(one + two, true), "done", "a live view has no last line");
});

test("answer: the node's reason for a refusal is handed on", async () => {
  const refuse = async () => new Response("parsing 'from': x\n", { status: 400 });
  assert.deepEqual(await readAnswer("x", signal(), new Kept(), false, refuse), {
    kind: "refused",
    status: 400,
    reason: "parsing 'from': x",
    waitS: 0,
  });
});

test("answer: a proxy's page of HTML is no reason", async () => {
  const headers = { "Content-Type": "text/html", "Retry-After": "5" };
  const refuse = async () => new Response("<h1>502 Bad Gateway</h1>", { status: 502, headers });
  const o = await readAnswer("x", signal(), new Kept(), false, refuse);
  assert.deepEqual(o, { kind: "refused", status: 502, reason: "", waitS: 5 });
});

test("answer: no answer at all is unreachable, and stopped where a person stopped", async () => {
  const fail = async () => {
    throw new TypeError("refused");
  };
  assert.deepEqual(await readAnswer("x", signal(), new Kept(), false, fail), {
    kind: "unreachable",
  });
  const aborted = new AbortController();
  aborted.abort();
  assert.deepEqual(await readAnswer("x", aborted.signal, new Kept(), false, fail), {
    kind: "stopped",
  });
});

test("answer: what the sink does not want is counted", async () => {
  const chunks = Array.from({ length: 10 }, (_, i) =>
    bytes(ndjson({ line: `${i}` }) + ndjson({ line: "x" }) + (i === 9 ? summary : "")),
  );
  const kept = new Kept(4);
  assert.equal((await readAnswer("x", signal(), kept, false, answerOf(chunks))).kind, "done");
  assert.equal(kept.lines.length, 4);
  assert.equal(kept.countedRecords, 16);
});

test("answer: coverage is heard from the header and corrected by the last line", async () => {
  const kept = new Kept(1);
  const end = bytes(
    ndjson({ line: "a" }) + ndjson({ line: "b" }) + '{"coverage":"partial","missing":["m"]}\n',
  );
  const said = answerOf([end], "close", { "X-Oklog-Coverage": "full" });
  await readAnswer("x", signal(), kept, false, said);
  assert.deepEqual(kept.said, [
    { state: "full", missing: [] },
    { state: "partial", missing: ["m"] },
  ]);
});

test("answer: records that cannot be read are counted as such", async () => {
  const kept = new Kept();
  const odd = answerOf([bytes(ndjson({ line: "a" }) + "<html>\n\n")]);
  await readAnswer("x", signal(), kept, false, odd);
  assert.deepEqual([kept.lines.length, kept.bad], [1, 1]);
});

test("answer: a live one that says nothing any more is broken, one that lives is not", async () => {
  const usual = { ...silence };
  Object.assign(silence, { tickMs: 20, ticks: 3 });
  let said = 0;
  const body = new ReadableStream<Uint8Array>({
    async pull(c) {
      if (said === 10) return new Promise(() => {}); // its machine has lost its power
      await new Promise((resolve) => setTimeout(resolve, 20));
      c.enqueue(bytes(said++ === 9 ? ndjson({ line: "last" }) : "\n"));
    },
  });
  const kept = new Kept();
  const o = await readAnswer("x", signal(), kept, true, async () => new Response(body));
  Object.assign(silence, usual);
  assert.deepEqual(o, { kind: "broken", reason: "The node stopped responding." });
  assert.deepEqual([kept.lines, kept.bad], [["last"], 0]);
});

test("answer: a node that does not know what is asked about labels is not believed", async () => {
  const lines = [bytes(ndjson({ line: "of another host" }) + summary)];
  const kept = new Kept();
  const url = "../store/query?q=&where=host%3Dweb1";
  const old = await readAnswer(url, signal(), kept, false, answerOf(lines));
  assert.equal(old.kind, "refused");
  assert.deepEqual(kept.lines, []);
  const headers = { "X-Oklog-Where": "1" };
  const now = await readAnswer(url, signal(), kept, false, answerOf(lines, "close", headers));
  assert.equal(now.kind, "done");
  assert.deepEqual(kept.lines, ["of another host"]);
});

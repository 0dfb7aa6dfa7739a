import assert from "node:assert/strict";
import { test } from "node:test";
import { isSameTime } from "../../src/search/same_time.ts";
import { conditionFor } from "../../src/state/selected_text.ts";
import { fieldsOf } from "../../src/text/fields.ts";
import { rangesOf } from "../../src/text/ranges.ts";
import { readable, type Beside } from "../../src/text/readable.ts";

const rowTime = Date.parse("2026-12-20T10:00:00.250Z");
const usual: Beside = { level: "", host: "web1", service: "shop", columns: [], marks: [], isRowTime: (date) => isSameTime(date, rowTime) };
const arrange = (line: string, beside: Partial<Beside> = {}) => readable(line, fieldsOf(line), { ...usual, ...beside });
const lineOf = (line: string, key = 0) => ({ key, ulid: "", time: rowTime, topic: "web", line, continuation: false });

function marked(line: string, word: string): string[] {
  const marks = rangesOf(word, line);
  const { message, details } = arrange(line, { marks });
  return [message, details].flatMap((part) => {
    const at = part.marks(marks);
    return at.flatMap((from, i) => (i % 2 === 0 ? [part.text.slice(from, at[i + 1])] : []));
  });
}

const id = "4bf92f3577b34da6";
const examples: [line: string, level: string, message: string, details: string][] = [
  ['{"time":"2026-12-20T10:00:00.1Z","level":"error","user":{"id":7},"msg":"no \\"tea\\"","a":"b c"}', "error", 'no "tea"', 'user.id=7 a="b c"'],
  ['{"ts":1797760800.25,"level":30,"msg":"\\u8ba2\\u5355 \\ud83c\\udf75","n":null}', "info", "订单 🍵", "n=null"],
  ['{"log":"started\\n","stream":"stdout","host":"web1"}', "", "started", "stream=stdout"],
  ['{"time":"2025-01-01T00:00:00Z","level":"audit","a":[1,2]}', "", "level=audit a=1 a=2 time=2025-01-01T00:00:00Z", ""],
  ['10:00:00 INFO done {"status":502}', "info", "done", "status=502"],
  ['time=2026-12-20T10:00:00Z level=warn app=pay msg="slow bank" took=5ms', "warn", "slow bank", "app=pay took=5ms"],
  ["level=info retry=3 of the job failed id=7", "info", "retry=3 of the job failed", "id=7"],
  ["paid (took=5ms), n=1 n=2", "", "paid (took=5ms), n=1", "n=2"],
  ['1.2.3.4 - ann [20/Dec/2026:11:00:00 +0100] "GET /tea HTTP/1.1" 502 12 0.004 id=7', "", "GET /tea 502 0.004", "id=7 client=1.2.3.4 user=ann protocol=HTTP/1.1 bytes=12"],
  ["<11>Dec 20 18:00:00 web1 sshd[3]: error: no key", "error", "sshd[3]: no key", ""],
  ["Dec 20 10:00:00 fw1 kernel: drop", "", "fw1 kernel: drop", ""],
  ["2026-12-20 10:00:00,2 \x1b[31mERROR\x1b[0m 无法发送 id=7\njava.Oops: a=1\n\tat b", "error", "无法发送", "id=7\njava.Oops: a=1\n\tat b"],
  ["2026/12/20 10:00:00 [error] 31#31: refused", "error", "refused", "31#31:"],
  ["[2026-12-20T10:00:00,123][WARN ][o.e.Node] slow", "warn", "slow", "[o.e.Node]"],
  ["2026-12-20 10:00:00 UTC [7] WARNING:  lock held", "warn", "lock held", "[7]"],
  ["INFO 2026-12-20 10:00:00 started", "info", "started", ""],
  ["2026-12-20 10:00:00 CRITICAL disk", "fatal", "disk", "CRITICAL"],
  ["2026-12-19 10:00:00 it was yesterday", "", "it was yesterday", "2026-12-19 10:00:00"],
  [`18:12:22.312 INFO  c.s.Cart#37 TraceID: ${id} SpanID: ${id} [add][No tea]`, "info", "[add][No tea]", `c.s.Cart#37 TraceID: ${id} SpanID: ${id} 18:12:22.312`],
  [`10:00:00.1 41 DEBUG shop_db.pool [req-${id} - -] [cart: ${id}] got a lock`, "debug", "got a lock", `41 shop_db.pool [req-${id} - -] [cart: ${id}]`],
  ["2026-12-20 10:00:00,2 - shop - ERROR - no tea", "error", "no tea", "shop"],
  ["10:00:00 | INFO     | shop.cart:add:12 - no tea", "info", "no tea", "shop.cart:add:12"],
  ["[10:00:00 WRN] no tea", "warn", "no tea", ""],
  ["\x1b[90m10:00:00\x1b[0m \x1b[32mINF\x1b[0m \x1b[1mno tea", "info", "\x1b[1mno tea", ""],
  ["E1220 10:00:00.250000       1 cart.go:12] no tea", "error", "no tea", "1 cart.go:12] E1220 10:00:00.250000"],
  ["2026-12-20T11:00:00+01:00 web1 shop[7]: no tea", "", "no tea", "shop[7]:"],
  [`10:00:00 INFO c.s.Cart [find][Cart: ${id} , n: 2] done`, "info", `[find][Cart: ${id} , n: 2] done`, "c.s.Cart"],
  ['INFO:     10.0.0.7:5120 - "GET /tea" 200', "info", '"GET /tea" 200', "10.0.0.7:5120"],
  ["10:00:00 WARN 3 pots are empty", "warn", "3 pots are empty", ""],
  ["10:00:00 WARN db.example.com is down", "warn", "db.example.com is down", ""],
  ["10:00:00 WARN [No seats left] try later", "warn", "[No seats left] try later", ""],
  ["10:00:00 Error connecting to the bank", "error", "Error connecting to the bank", ""],
  ["10:00:00 ERROR no level is shown", "", "ERROR no level is shown", ""],
  ["got Reply(ok=1, msg=No seats left)", "", "got Reply(ok=1, msg=No seats left)", ""],
  [`{"kind":"shop","written":"2020-01-01T00:00:00Z","uid":"${id}","port":80}`, "", `port=80 kind=shop uid=${id} written=2020-01-01T00:00:00Z`, ""],
  ["E: the last run had one ERROR only", "error", "E: the last run had one ERROR only", ""],
  ["\tat shop.Cart  (Cart.java:3) ", "", "\tat shop.Cart  (Cart.java:3) ", ""],
];

test("readable: a formatted line starts with its message, and omits the timestamp and level that the row already shows", () => {
  for (const [line, level, ...expected] of examples) {
    const { message, details } = arrange(line, { level });
    assert.deepEqual([message.text, details.text], expected, line);
  }
  assert.equal(arrange("msg=hi a=1 b=2", { columns: ["a"] }).details.text, "b=2");
  const repeated = JSON.stringify({ ["k".repeat(8000)]: Array(4000).fill(1) });
  assert.ok(arrange(repeated).message.text.length < 50_000);
});

test("readable: search matches stay highlighted when a line is reformatted, and a timestamp that matches is not hidden", () => {
  const json = '{"time":"2026-12-20T10:00:00Z","user":{"id":502},"msg":"\\u8ba2 a\\tb 502"}';
  assert.deepEqual(marked(json, "502"), ["502", "502"]);
  assert.deepEqual(marked(json, '"id":50'), ["id=50"]);
  assert.deepEqual(marked(json, "user"), ["user"]);
  assert.deepEqual(marked(json, "8ba2 a"), ["订 a"]);
  assert.deepEqual(marked(json, "10:00"), ["10:00"]);
  assert.deepEqual(marked("2026-12-20 10:00:00 tea", "12-20"), ["12-20"]);
});

test("readable: a part of the heading that contains a match stays in front of the message", () => {
  const line = `09:10:11 INFO [main] c.s.Cart TraceID: ${id} no tea`;
  for (const [word, expected] of [["Cart", "c.s.Cart"], ["77b3", `TraceID: ${id}`], ["9:10", "09:10:11"], ["ain", "[main]"]] as const) {
    assert.equal(arrange(line, { level: "info", marks: rangesOf(word, line) }).message.text, `${expected} no tea`);
  }
});

test("readable: a log format determines where the message begins", () => {
  for (const [line, name, value, ...expected] of [
    ["10:00:00 <E> till seven: 0", "message", "0", "0", "<E> till seven:"],
    ["Dec 20, 2026 10:00:00 AM Cart add\nINFO: no tea\nat all", "message", "no tea", "no tea", "\nat all Cart add"],
    ["# User: ann\n# Rows: 1\nselect 1;", "statement", "select 1;", "select 1;", "# User: ann # Rows: 1"],
    ["10:00:00 INFO [main] shop - [add] no tea", "message", "[add] no tea", "[add] no tea", "[main] shop"],
  ] as const) {
    const { message, details } = arrange(line, { level: "info", formatFields: [[name, value]] });
    assert.deepEqual([message.text, details.text], expected);
  }
});

test("readable: reformatting a random line neither loses nor duplicates a word, and every word can be highlighted", () => {
  let seed = 7;
  const below = (n: number) => Math.floor(((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * n);
  const forms = ["W", "W=W", 'W="W W"', 'W="W\\"W"', "msg=W", "(W=W),", "W\nW", "[W]", "ERROR", "2026-12-20 10:00:00", "09:10:11 INFO", "W.W", "W[1]:", "W |", "-", `W${id}`, "{", '"', "\\", ""];
  const ends = ["", "", ' {"W":"W","W":{"W":["W","\\nW"]}}', ' {"msg":"W","W":"W"}'];
  for (let round = 0; round < 3000; round++) {
    let words = 0;
    const form = Array.from({ length: below(7) }, () => forms[below(forms.length)]).join(" ") + ends[below(ends.length)]!;
    const line = form.replace(/W/g, () => `w${words++}x`);
    const { message, details } = arrange(line, { level: "error" });
    const shown = `${message.text} ${details.text}`;
    for (let n = 0; n < words; n++) {
      const word = `w${n}x`;
      const isKey = line.includes(`"${word}":`); // A key is shown once per array element.
      const times = shown.split(word).length - 1;
      assert.ok(times === 1 || (isKey && times > 1), `${word} of ${JSON.stringify(line)} in ${JSON.stringify(shown)}`);
      assert.deepEqual(new Set(marked(line, word)), new Set([word]), line);
    }
  }
});

test("readable: a timestamp in a line is recognised as equal to the row's time even if it is written in another time zone", () => {
  const same = ["2026-12-20 15:30:01", "2026-12-20T09:59:55Z", "Dec 20 02:00:00", "11:00:00.250", "1797760800250"];
  const other = ["2026-12-20T11:00:00Z", "2026-12-20 10:01:00", "2025-12-20 10:00:00", "Dec 21 10:00:00", "1797760900", "5ms", ""];
  assert.deepEqual([...same, ...other].filter((date) => isSameTime(date, rowTime)), same);
});

test("selected text: a filter created from selected text matches the original line, even if the line was reformatted for display", () => {
  const line = lineOf('{"msg":"no \\"tea\\" (left)","status":502}');
  const asked = (text: string, how = {}) => Object.values(conditionFor(line, text, how) ?? {}).join(" ");
  assert.equal(asked("(left)"), "and (left)");
  assert.equal(asked("(left)", { regex: true }), "and \\(left\\)");
  assert.equal(asked("status=502"), "where status=502");
  assert.equal(asked("50", { column: "status" }), "where status=502");
  assert.equal(asked('"tea" ('), 'where msg~"tea" \\(');
  assert.equal(asked("(left) status"), "");
});

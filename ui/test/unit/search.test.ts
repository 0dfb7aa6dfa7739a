import assert from "node:assert/strict";
import { test } from "node:test";
import { ask } from "../../src/search/ask.ts";
import { topicIs, where } from "../../src/search/condition.ts";
import { emptySearch, fromAddress, toAddress, type Search } from "../../src/search/search.ts";
import { fixed } from "../../src/search/range.ts";
import { shownTime, typedTime } from "../../src/search/typed_time.ts";

process.env.TZ = "Europe/Berlin";

const hostile = "a&b=c#d+e%f g?/\\\"'<ü漢>\u0000";

test("search: every search survives the way through the address", () => {
  const searches: Search[] = [
    emptySearch,
    { ...emptySearch, q: hostile, conditions: [topicIs(hostile)], regex: true },
    { ...emptySearch, live: true, window: "7d" },
    {
      ...emptySearch,
      conditions: [
        where("host=web1"),
        { kind: "not", text: hostile },
        { ...where("source!~a&b"), off: true },
        { kind: "and", text: hostile, off: true },
      ],
    },
    { ...emptySearch, anyCase: true, invert: true, newest: true },
    { ...emptySearch, anyCase: "words", exactCase: true, conditions: [{ kind: "search", text: "(a OR b)", off: true }] },
    { ...emptySearch, line: "01KDVH2KS93NYEK1R800000003" },
    {
      ...emptySearch,
      window: "absolute",
      from: "2026-01-02T03:04:05.678Z",
      to: "2026-01-03T00:00:00.000Z",
    },
    { ...emptySearch, window: "absolute", from: "5m", to: "01KDVH2KS93NYEK1R800000003" },
    { ...emptySearch, window: "absolute", from: "", to: "2026-01-03T00:00:00.999Z" },
    { ...emptySearch, window: "absolute", from: "2026-01-02T03:04:05.678Z", to: "" },
  ];
  for (const s of searches) {
    assert.deepEqual(fromAddress(toAddress(s)), { search: s, asked: true, error: "" });
  }
});

test("search: an address without a search asks nothing", () => {
  assert.equal(fromAddress("").asked, false);
  assert.equal(fromAddress("?utm=1").asked, false);
  assert.equal(fromAddress("?q=").asked, true);
});

test("search: a link with a topic has it as a condition", () => {
  assert.deepEqual(fromAddress("?q=&topic=web").search.conditions, [topicIs("web")]);
});

test("search: an address that cannot be read is an error, never another search", () => {
  assert.match(fromAddress("?window=2y").error, /window=2y/);
  assert.equal(fromAddress("?window=3d").error, "");
});

test("search: the request holds q exactly, whatever is in it", () => {
  const url = new URL(ask("query", { ...emptySearch, q: hostile }), "http://node/ui/");
  assert.equal(url.pathname, "/store/query");
  assert.equal(url.hash, "");
  assert.equal(url.searchParams.get("q"), hostile);
  assert.equal(url.searchParams.get("format"), "json");
  assert.equal(url.searchParams.has("regex"), false);
});

test("search: each condition is asked by itself, stored and live, but for those switched off", () => {
  const conditions = [where("host=web1"), where("env!=dev"), { ...where("a=b"), off: true }];
  for (const route of ["query", "stream"] as const) {
    const url = new URL(ask(route, { ...emptySearch, conditions }), "http://node/ui/");
    assert.deepEqual(url.searchParams.getAll("where"), ["host=web1", "env!=dev"]);
  }
});

test("search: days are asked in hours, which every node knows", () => {
  const from = (window: Search["window"]) =>
    new URL(ask("query", { ...emptySearch, window }), "http://node/ui/").searchParams.get("from");
  assert.deepEqual((["5m", "1d", "3d", "7d"] as const).map(from), ["5m", "24h", "72h", "168h"]);
});

test("search: live asks the stream and sends no times", () => {
  const url = new URL(ask("stream", { ...emptySearch, regex: true }), "http://node/ui/");
  assert.equal(url.pathname, "/store/stream");
  assert.equal(url.searchParams.get("regex"), "true");
  assert.equal(url.searchParams.has("from") || url.searchParams.has("to"), false);
  assert.equal(url.searchParams.get("summary"), "true"); // it says what it does not hear
});

test("search: a link takes the times that the API takes, and those that people paste", () => {
  const now = Date.parse("2026-12-21T00:10:00Z"); // 01:10 in Berlin
  const range = (address: string) => {
    const { search, error } = fromAddress("?q=&" + address, now);
    assert.equal(error, "");
    return [search.window, search.from, search.to];
  };
  const rows: [string, string, string][] = [
    ["from=2026-12-21 01:04:34,042", "2026-12-21T00:04:34.042Z", ""],
    ["from=2026-12-21+01:04:34.042&to=now", "2026-12-21T00:04:34.042Z", ""],
    ["from=2026-12-21T01:04:34,042123456+01:00", "2026-12-21T00:04:34.042Z", ""], // date -Ins, as it is
    ["from=2026-12-21T01:04:34%2B01:00", "2026-12-21T00:04:34.000Z", ""],
    ["from=yesterday+14:00&to=15:00", "2026-12-20T13:00:00.000Z", "2026-12-20T14:00:59.999Z"],
    ["from=1h30m&to=5m", "1h30m", "5m"],
    ["from=01KDVH2KS93NYEK1R800000003", "01KDVH2KS93NYEK1R800000003", ""],
    ["to=2026-12-21T00:04:34Z", "", "2026-12-21T00:04:34.999Z"],
    ["to=2026-12-21T00:04:34.5Z", "", "2026-12-21T00:04:34.500Z"],
    ["to=2026-12-21T00:04:34.000Z", "", "2026-12-21T00:04:34.999Z"], // of an older page
    ["from=nonsense", "nonsense", ""], // the node says what is wrong with it
  ];
  for (const [address, from, to] of rows)
    assert.deepEqual(range(address), ["absolute", from, to], address);
});

test("search: flags in a link are those of the API", () => {
  const flags = (address: string) => {
    const { regex, anyCase, invert } = fromAddress(address).search;
    return [regex, anyCase, invert];
  };
  assert.deepEqual(flags("?q=a&regex=1&i=yes&invert="), [true, true, true]);
  assert.deepEqual(flags("?q=a&regex=0&i=No&invert=false"), [false, false, false]);
});

test("search: without an end it goes up to now", () => {
  const to = (time: string) => {
    const s: Search = { ...emptySearch, window: "absolute", to: time };
    return new URL(ask("query", s), "http://node/ui/").searchParams.get("to");
  };
  assert.equal(to("2026-01-02T03:04:05.678Z"), "2026-01-02T03:04:05.678Z");
  assert.equal(to(""), "now");
});

test("search: more of an answer is asked for by the times that it covered", () => {
  const answered = { from: Date.UTC(2026, 0, 2), to: Date.UTC(2026, 0, 3) };
  const times = { from: "2026-01-02T00:00:00.000Z", to: "2026-01-03T00:00:00.000Z" };
  assert.deepEqual(fixed(emptySearch, answered), times);
  const typed = { ...emptySearch, window: "absolute" as const };
  assert.deepEqual(fixed({ ...typed, from: "1h30m", to: "5m" }, answered), times);
  assert.deepEqual(fixed({ ...typed, from: "01KDVH2KS93NYEK1R800000003", to: times.to }, answered), {});
  assert.deepEqual(fixed(emptySearch, { from: NaN, to: NaN }), {}, "an older node does not say");
});

test("search: a time is shown as one would type it, and means the same when it is read again", () => {
  const rows: [string, boolean, string][] = [
    ["2026-12-21T00:04:34.000Z", false, "2026-12-21 01:04:34"],
    ["2026-12-21T00:04:34.042Z", false, "2026-12-21 01:04:34.042"],
    ["2026-12-21T00:04:34.999Z", true, "2026-12-21 01:04:34"],
    ["2026-12-21T00:04:34.000Z", true, "2026-12-21 01:04:34.000"],
    ["2026-10-25T00:30:00.000Z", false, "2026-10-25 02:30:00"], // comes twice: the first is meant
    ["2026-10-25T01:30:00.000Z", false, "2026-10-25 02:30:00+01:00"],
    ["2026-10-25T00:30:00.999Z", true, "2026-10-25 02:30:00+02:00"],
    ["5m", false, "5m"],
    ["", true, ""],
  ];
  for (const [asked, end, shown] of rows) {
    assert.equal(shownTime(asked, end), shown);
    assert.equal(typedTime(shown, end, 0), asked);
  }
});

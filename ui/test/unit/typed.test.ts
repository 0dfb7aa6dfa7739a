// Tests how the typed search appears in requests, links and chips, and how it is autocompleted.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ask } from "../../src/search/ask.ts";
import { chipsOf, opposite, withChips } from "../../src/search/chips.ts";
import { completionsOf } from "../../src/search/completion.ts";
import { where } from "../../src/search/condition.ts";
import { questionOf, searchOf } from "../../src/search/question.ts";
import { reaching } from "../../src/search/range.ts";
import { emptySearch, fromAddress, toAddress, translated, type Search } from "../../src/search/search.ts";
import { formEnd, typedTime } from "../../src/search/typed_time.ts";
import { recent, remember } from "../../src/state/searches.ts";
import { parsedAs, term } from "./terms.ts";

process.env.TZ = "Europe/Berlin";

const parsed = parsedAs([term("timeout"), term("host=web1")], [["q", "timeout"], ["i", "fold"], ["where", "host=web1"]]);
const typed = translated({ ...emptySearch, typed: "timeout AND host = web1" }, parsed);

function sent(s: Search): string {
  const p = new URL(ask("fields", s), "http://node/ui/").searchParams;
  return [...p].flatMap(([name, value]) => (/^(from|to|summary)$/.test(name) ? [] : `${name}=${value}`)).join("&");
}

test("typed: search box text is converted to the `q` and `where` parameters, and reopening the URL restores the original text", () => {
  const s = { ...typed, conditions: [where("env=prod")] };
  assert.equal(sent(s), "q=timeout&i=fold&where=host=web1&where=env=prod");
  assert.equal(toAddress(s), "?q=timeout&i=fold&where=host%3Dweb1&typed=timeout+AND+host+%3D+web1&where=env%3Dprod&window=1h");
  assert.deepEqual(fromAddress(toAddress(s)).search, s);
  assert.equal(questionOf(s), "q=timeout&i=fold&where=host%3Dweb1&where=env%3Dprod&audit=no");
  assert.equal(sent(searchOf(questionOf(s))), sent(s), "conditions keep their case");
});

test("typed: if a URL has both a `q` parameter and search box text, they are sent separately so that each keeps its case sensitivity", () => {
  const s = translated({ ...typed, q: "Bank", invert: true }, parsed);
  assert.equal(sent(s), "q=Bank&search=timeout host=web1&invert=true");
  assert.deepEqual(fromAddress(toAddress(s)).search, s);
  assert.equal(sent({ ...typed, conditions: [{ kind: "not", text: "x" }] }), "q=&search=timeout AND host = web1&not=x");
});

test("typed: the cached query parameters for the search box are not reused after its text or the case setting changes", () => {
  assert.equal(sent({ ...typed, typed: "other" }), "q=&search=other");
  assert.equal(sent({ ...typed, exactCase: true }), "q=&search=timeout AND host = web1&case=exact");
  assert.equal(sent({ ...typed, typed: "" }), "q=");
});

test("typed: terms joined by OR become one regex in the URL, because older versions of the UI read only one `q` parameter", () => {
  const either = translated({ ...emptySearch, typed: "a.b OR c" }, parsedAs([term("(a.b OR c)")], [["q", "a.b"], ["q", "c"]]));
  assert.equal(sent(either), "q=a.b&q=c");
  assert.equal(sent(fromAddress(toAddress(either)).search), "q=a\\.b|c&regex=true");
});

test("typed: the `search` parameter of a URL fills the search box, but the `q` parameter does not", () => {
  const boxOf = (address: string) => fromAddress(address).search.typed;
  assert.deepEqual(["?search=a+OR+b", "?search=a+OR+b&search=c", "?q=a+OR+b"].map(boxOf), ["a OR b", "(a OR b) (c)", ""]);
});

test("chips: changing a filter chip rewrites the search box text only if the chip came from that text", () => {
  const s = { ...typed, q: "a.c", regex: true, conditions: [where("env=prod")] };
  const [linked, word, host, env] = chipsOf(s, parsed.terms);
  assert.deepEqual(withChips(s, parsed.terms, [word!, host!, env!]), { ...s, q: "", regex: false });
  const changed = withChips(s, parsed.terms, [{ ...linked!, off: true }, opposite(word!)!, { ...host!, off: true }]);
  const off = [{ kind: "and", text: "a.c", off: true }, { kind: "search", text: "host=web1", off: true }];
  assert.deepEqual(changed, { ...s, q: "", typed: "-timeout", conditions: off });
});

test("completion: field names are suggested first and then their values, which are quoted if necessary", () => {
  const known = new Map([["host", ["web1", "db1"]], ["user.name", ["Ann Lee", 'a"b\\', "*"]]]);
  const offers = (before: string) => completionsOf(before, known).map((c) => c.before);
  assert.deepEqual(offers("error ho"), ["error host="]);
  assert.deepEqual(offers("na"), ["user.name="]);
  assert.deepEqual(offers("(-host:W"), ["(-host=web1 "]);
  assert.deepEqual(offers("web"), ["host=web1 "]);
  assert.deepEqual(offers("user.name!="), ['user.name!="Ann Lee" ', 'user.name!="a\\"b\\\\" ', 'user.name!="*" ']);
  for (const none of ["", "host ", '"the ho', "/var/ho", "x="]) assert.deepEqual(offers(none), [], none);
});

test("completion: oklog's own labels are suggested only after their prefix has been typed", () => {
  const known = new Map([["oklog.service", ["nginx"]], ["service", ["nginx"]]]);
  const offers = (before: string) => completionsOf(before, known).map((c) => c.before);
  assert.deepEqual(offers("ser"), ["service="]);
  assert.deepEqual(offers("ngi"), ["service=nginx "]);
  assert.deepEqual(offers("oklog."), ["oklog.service="]);
  assert.deepEqual(offers("oklog.service="), ["oklog.service=nginx "]);
});

test("times: entering 14:00 to 15:00 in the time range form selects exactly one hour", () => {
  const now = Date.parse("2026-12-19T14:00:00Z");
  const end = (text: string) => formEnd(text, typedTime("yesterday 14:00", false, now), now);
  for (const text of ["yesterday 15:00", "15:00", "3pm"]) assert.equal(end(text), "2026-12-18T13:59:59.999Z", text);
  assert.equal(end("15:00:00"), "2026-12-18T14:00:00.999Z");
  assert.equal(end("14:00"), "2026-12-18T13:00:59.999Z", "that one minute");
  assert.equal(end("yesterday"), "2026-12-18T22:59:59.999Z");
  assert.equal(end("5m"), "5m");
});

test("times: a range is extended just enough to include an older line", () => {
  const [now, hour] = [Date.UTC(2026, 11, 19), 3_600_000];
  assert.deepEqual([2, 4, 7, 24, 73].map((age) => reaching(emptySearch, now - age * hour, now).window), ["3h", "6h", "12h", "3d", "7d"]);
  assert.equal(reaching(emptySearch, now - 240 * hour, now).from, "2026-12-08T23:00:00.000Z");
});

test("recent searches: searches that look the same are listed only once", () => {
  const s = { ...emptySearch, conditions: [where("level=error")] };
  for (const other of [s, { ...s, newest: true }, { ...s, columns: ["path"] }, { ...s, live: true }]) remember(other);
  assert.equal(recent.value.length, 1);
  remember({ ...s, window: "1d" });
  remember(typed);
  assert.equal(recent.value.length, 3);
});

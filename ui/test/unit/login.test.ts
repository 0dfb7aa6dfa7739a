import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { askNode, askOnce, markSignedIn, missingAccess, untilSignedIn } from "../../src/node/ask.ts";
import { lackOf, readGuest, showToken, whyNot } from "../../src/node/login.ts";
import { zh } from "../../src/words/zh.ts";

const real = globalThis.fetch;
afterEach(() => {
  globalThis.fetch = real;
  markSignedIn();
});

const wanted = () =>
  new Response("a token is needed\n", { status: 401, headers: { "WWW-Authenticate": 'Bearer realm="oklog"' } });
const mayNot = () => new Response("your line of the access file does not allow this: it needs read", { status: 403, headers: { "X-Oklog-Refusal": "needs_read" } });

// Makes fetch() return these responses in order, and then repeat the last one.
function answers(...all: (() => Response)[]): string[] {
  const asked: string[] = [];
  globalThis.fetch = async (url) => {
    asked.push(url as string);
    return (all.length > 1 ? all.shift()! : all[0]!)();
  };
  return asked;
}
const turn = () => new Promise((done) => setImmediate(done));

test("login: a rejection by a proxy is not mistaken for a missing token", async () => {
  assert.equal(lackOf(wanted()), "token");
  assert.equal(lackOf(mayNot()), "right");
  const basic = { "WWW-Authenticate": 'Basic realm="Intern"' };
  assert.equal(lackOf(new Response("", { status: 401, headers: basic })), undefined);
  assert.equal(lackOf(new Response("RBAC: access denied", { status: 403 })), undefined);
  assert.equal(lackOf(new Response("")), undefined);
});

test("login: a rejected request waits until the user signs in, and is then retried", async () => {
  const asked = answers(wanted, mayNot, () => new Response("lines"));
  let answer = "";
  const question = askNode("q", {}).then(async (r) => (answer = await r.text()));
  await turn();
  assert.deepEqual([missingAccess.value, answer, asked.length], ["token", "", 1]);
  markSignedIn();
  await turn();
  assert.deepEqual([missingAccess.value, answer, asked.length], ["right", "", 2]);
  markSignedIn();
  await question;
  assert.deepEqual([missingAccess.value, answer, asked.length], [undefined, "lines", 3]);
});

test("login: a cancelled request stops waiting for sign-in, and a delayed rejection does not prompt the user to sign in again", async () => {
  answers(wanted);
  const over = new AbortController();
  const stopped = assert.rejects(askNode("q", { signal: over.signal }), { name: "AbortError" });
  await turn();
  over.abort();
  await stopped;
  let answer = (_: Response) => {};
  globalThis.fetch = () => new Promise((done) => (answer = done));
  const late = askOnce("q", {});
  markSignedIn();
  answer(wanted());
  await late;
  assert.equal(missingAccess.value, undefined);
  await untilSignedIn();
});

test("login: each token error has a message in both languages", async () => {
  const said: [number, string][] = [
    [401, "token_unknown"],
    [401, "token_expired"],
    [401, "token_malformed"],
    [403, "needs_read"],
    [429, "too_many_attempts"],
    [502, ""],
  ];
  const texts = said.map(([status, code]) => whyNot(status, code));
  assert.equal(new Set(texts).size, said.length);
  const guest = (may: string) => () => Response.json({ name: "ann", may, topics: "*", needs_token: true });
  answers(guest("watch"));
  texts.push((await showToken("oklog_x")) as string);
  answers(guest("read"), wanted); // The browser sent no cookie.
  texts.push((await showToken("oklog_x")) as string);
  globalThis.fetch = () => Promise.reject(new TypeError("no network"));
  texts.push((await showToken("oklog_x")) as string, (await showToken("two words")) as string);
  for (const text of texts) assert.ok(text in zh, text);
});

test("login: an authentication error is recognised by its code, regardless of its message", async () => {
  const refusal = (status: number, code: string) => new Response("new words", { status, headers: { "X-Oklog-Refusal": code } });
  assert.equal(lackOf(refusal(403, "needs_read")), "right");
  assert.equal(lackOf(refusal(403, "page_needs_token")), undefined);
  answers(() => refusal(401, "token_expired"));
  assert.match((await showToken("oklog_x")) as string, /has expired/);
});

test("login: no signed-in user is shown if the node has no access file", () => {
  const guest = { name: "ann", may: "read", topics: ["web"], needs_token: true };
  assert.deepEqual(readGuest(guest), { name: "ann", may: "read", topics: ["web"] });
  assert.equal(readGuest({ ...guest, needs_token: false }), undefined);
});

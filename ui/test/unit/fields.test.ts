import assert from "node:assert/strict";
import { test } from "node:test";
import { runsOf } from "../../src/text/ansi.ts";
import { fieldsOf, withWrapped } from "../../src/text/fields.ts";

const read = (text: string) => fieldsOf(text).map((f) => `${f.name}=${f.value}`);

test("fields: JSON is parsed even after a prefix, and numbers keep their original formatting", () => {
  assert.deepEqual(read('{"a":5.02e2,"b":{"c":true,"d":null},"e":[1,{"f":"x"}],"a":"last"}'), [
    "a=last",
    "b.c=true",
    "b.d=null",
    "e=1",
    "e.f=x",
  ]);
  assert.deepEqual(read('app=pay {"id":12345678901234567890,"s":"\\"5\\" 6"}'), [
    "id=12345678901234567890",
    's="5" 6',
    "app=pay",
  ]);
  const numbers = '{"a":0.0000001,"b":1.234567890123456,"c":-0,"d":[1.0,2],"e":"1.0"}';
  assert.deepEqual(read(numbers), ["a=0.0000001", "b=1.234567890123456", "c=-0", "d=1.0", "d=2", "e=1.0"]);
  for (const broken of ['{"broken":', '{"a":01,"b":1.0}', '{"a":+1.0}', '{"a":1.0.0}', '{"a":1.0 2}'])
    assert.deepEqual(read(broken), [], broken);
});

test("fields: key=value pairs are parsed, except in URLs", () => {
  const text = 'GET /a?x=1&y=2 status=502 msg="card \\"x\\" declined" (took=5ms), n=1 n=2';
  assert.deepEqual(read(text), ["status=502", 'msg=card "x" declined', "took=5ms", "n=2"]);
});

test("fields: access log and syslog lines are parsed", () => {
  const access = '10.0.0.7 - ann [10/Oct/2026:13:55:36 +0000] "GET /a.gif HTTP/1.0" 200 -';
  assert.deepEqual(read(access), [
    "client=10.0.0.7",
    "user=ann",
    "method=GET",
    "path=/a.gif",
    "protocol=HTTP/1.0",
    "status=200",
  ]);
  assert.deepEqual(read("Dec 10 06:55:46 db1 sshd[24200]: hello"), ["host=db1", "app=sshd", "pid=24200"]);
});

test("colours: terminal colours are mapped to eight readable colours", () => {
  const text = "\x1b[1;31mred\x1b[0m plain \x1b[38;5;208morange\x1b[38;2;0;0;255mblue";
  const runs = runsOf(text)!.map((r) => [text.slice(r.from, r.to), r.style]);
  assert.deepEqual(runs, [
    ["red", "bold red"],
    [" plain ", ""],
    ["orange", "red"],
    ["blue", "blue"],
  ]);
  assert.equal(runsOf("none"), undefined);
});

test("single quotes and separators are not included in a parsed field value", () => {
  assert.deepEqual(read("plan='New Town' a=1|b=2,c=3,4"), ["plan=New Town", "a=1", "b=2", "c=3,4"]);
});

test("fields found in the message of a JSON line are listed after the JSON fields", () => {
  const all = withWrapped(fieldsOf('{"host":{"name":"web1"},"message":"host=shop status=502","note":"a=1"}'));
  assert.deepEqual(all.slice(3).map((f) => `${f.name}=${f.value}`), ["message.host=shop", "status=502"]);
});

test("fields: a request has the field url_path, which omits the query", () => {
  const urlPaths = (text: string) => withWrapped(fieldsOf(text)).filter((f) => f.name === "url_path").map((f) => f.value);
  assert.deepEqual(urlPaths('10.0.0.7 - - [10/Oct/2026:13:55:36 +0000] "GET /pay?a=1 HTTP/1.0" 200 -'), ["/pay"]);
  assert.deepEqual(urlPaths('{"log":"method=GET path=/pay?a"}'), ["/pay"]);
  assert.deepEqual(urlPaths("method=GET path=/pay url_path=/own"), ["/own"]);
  assert.deepEqual(urlPaths("opened path=/var/log/a"), []);
});

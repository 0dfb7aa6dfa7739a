import assert from "node:assert/strict";
import { test } from "node:test";
import { idsIn } from "../../src/text/ids.ts";

const uuid = "0b7c1f52-876a-4af3-b920-c50a90c90b04";

test("ids: labelled and long IDs are found, but words, numbers and addresses are not", () => {
  for (const [text, ...expected] of [
    ["TraceID: abc SpanID: 00f067aa0ba902b7 done", "abc", "00f067aa0ba902b7"],
    [`[req-${uuid} - -] see /carts/${uuid}.`, uuid, uuid],
    ['{"uid":"CxyRsgePPZEZXPjabc","orderId":700123,"id":7}', "CxyRsgePPZEZXPjabc", "700123"],
    ["request_id=r-17. Sent as 588A19D0589: ok", "r-17", "588A19D0589"],
    ["\x1b[36m4bf92f3577b34da6\x1b[0m", "4bf92f3577b34da6"],
    ["Http11InputBuffer took 0.00058293342590332 s at 1798890668021, paid=1234567 id=10.128.0.241 traceId=null"],
  ] as [string, ...string[]][]) {
    assert.deepEqual(idsIn(text, 0, text.length).map((found) => found.id), expected);
  }
  assert.deepEqual(idsIn(`a ${uuid}`, 0, 10), [{ from: 2, to: 38, id: uuid }], "an ID that is cut off is returned in full");
});

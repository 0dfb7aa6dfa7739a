import assert from "node:assert/strict";
import { test } from "node:test";
import { sendChange } from "../../src/node/documents.ts";
import { notices } from "../../src/state/notices.ts";

test("notices: the node's warning about a change is shown until a later change has none", async (t) => {
  const headers: Record<string, string> = { "X-Oklog-Warning": "only this node has saved the change" };
  t.mock.method(globalThis, "fetch", () => Promise.resolve(new Response("{}", { headers })));
  const change = () => sendChange("../-/keep", { method: "PUT", headers: {} }, undefined);
  assert.equal((await change()).kind, "done");
  assert.deepEqual(notices.value.map((n) => n.text), ["only this node has saved the change"]);
  delete headers["X-Oklog-Warning"];
  await change();
  assert.deepEqual(notices.value, []);
});

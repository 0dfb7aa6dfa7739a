// Tests that a slow or failing identity provider neither blocks the web UI nor is asked too often.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { endSession, fetchInSession, hasSession, renewSession, renewSessionIfDue } from "../../src/node/session.ts";

Object.defineProperty(globalThis, "navigator", { value: {} }); // Without Web Locks, a renewal is sent at once.

test("session: the token form and signing out do not wait for a renewal that hangs", async (t) => {
  let finishRenewal = (_: Response) => {};
  t.mock.method(globalThis, "fetch", async (url: string) => {
    if (url.endsWith("/renew")) return new Promise<Response>((resolve) => (finishRenewal = resolve));
    return url.endsWith("/end") ? new Response("OK") : new Response("", { status: 401, headers: { "X-Oklog-Refusal": "session_expired" } });
  });
  assert.equal((await fetchInSession("../store/query", {})).status, 401);
  assert.equal(await endSession(), true);
  const renewal = renewSession();
  finishRenewal(new Response(JSON.stringify({ name: "ana", expires: 1, renew_in_ms: 1 })));
  await renewal;
  assert.equal(hasSession(), false);
});

test("session: the pause between failed renewals doubles up to a minute", async (t) => {
  let now = 0;
  t.mock.method(Date, "now", () => now);
  const seconds: number[] = [];
  t.mock.method(globalThis, "fetch", async () => {
    seconds.push(Date.now() / 1000);
    return new Response("down", { status: 503 });
  });
  await renewSession();
  while (Date.now() < 200_000) {
    now += 1000;
    renewSessionIfDue();
    for (let i = 0; i < 5; i++) await turn();
  }
  assert.deepEqual(seconds, [0, 5, 15, 35, 75, 135, 195]);
});

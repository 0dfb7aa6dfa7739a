// Walks through the web UI at random, as an impatient user would, and checks invariants after each step.
// WALK_SEED and WALK_STEPS set the seed and the length. See docs/dev/developing.md.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { launch, Watched } from "../browser/chromium.ts";
import { Random, sendIrregularLogs } from "../browser/irregular.ts";
import { Incident } from "../browser/jobs/incident.ts";
import { Oklog } from "../browser/oklog.ts";
import { chooseAction, restart } from "./actions.ts";
import { expectedComplaints, Walker } from "./walker.ts";

const program = process.env.OKLOG_BIN;
const seed = Number(process.env.WALK_SEED ?? process.env.OKLOG_MOCK_SEED);
const steps = Number(process.env.WALK_STEPS ?? 2000);
const faultsMax = 25;
const feedMs = 2000;

const rules = [
  ["errors", "-where", "level=error", "-by", "service", "-over", "10m", "-more-than", "1"],
  ["error-rate", "-calc", "percent(level>=error)", "-over", "10m", "-above", "1%"],
  ["backup", "-q", "backup finished", "-over", "1m", "-fewer-than", "1"],
];

// A control can disappear between being chosen and being used, which is not a fault.
const isMissedControl = (error: unknown) => /Timeout \d+ms|not attached|not visible|outside of the viewport|context was destroyed|Cannot find context|adopt element|interrupted by another navigation|ERR_ABORTED/.test(String(error));

async function walk(walker: Walker): Promise<void> {
  let loads = 0;
  walker.page.on("request", (request) => request.isNavigationRequest() && loads++);
  await walker.prepare();
  let seen = await walker.rest();
  while (walker.steps.length < steps && walker.faults.length < faultsMax) {
    const [taken, faults, loadsBefore] = [walker.steps.length, walker.faults.length, loads];
    await chooseAction(walker, seen)(walker).catch((error: unknown) => assert.ok(isMissedControl(error), error as Error));
    if (walker.steps.length > taken) seen = await walker.checkStep(seen, () => loads > loadsBefore);
    if (walker.faults.length === faults) continue;
    await restart(walker); // The same fault would otherwise be reported after every step.
    seen = await walker.observe();
  }
}

test(`walk: ${steps} random steps with WALK_SEED=${seed} find no fault`, { timeout: 120_000 + 1500 * steps }, async (t) => {
  assert.ok(program, "Set OKLOG_BIN to the path of the oklog program.");
  assert.ok(Number.isInteger(seed) && seed >= 0 && Number.isInteger(steps) && steps > 0, "WALK_SEED and WALK_STEPS must be whole numbers.");
  const node = await Oklog.start(program);
  const hook = createServer((request, response) => request.resume().on("end", () => response.end())).listen(0, "127.0.0.1");
  const logs = new Random(seed);
  const feed = setInterval(() => void sendIrregularLogs(node, logs, Date.now() - feedMs, Date.now()), feedMs);
  t.after(async () => {
    clearInterval(feed);
    hook.close();
    await node.kill();
  });
  await once(hook, "listening");
  const receiver = `http://127.0.0.1:${(hook.address() as AddressInfo).port}/hook`;
  await new Incident().sendTo([node]);
  await sendIrregularLogs(node, new Random(seed), Date.now() - 2 * 3_600_000, Date.now());
  for (const rule of rules) execFileSync(program, ["alert", "add", ...rule, "-notify", receiver, "-store", node.api], { stdio: "pipe" });

  const browser = await launch();
  t.after(() => browser.close());
  const watched = await Watched.open(browser, node.page, { viewport: { width: 1366, height: 768 }, acceptDownloads: false });
  const walker = new Walker(watched, node.page, receiver, seed);
  await walk(walker);
  console.log(`The walk took ${walker.steps.length} steps, with these checks: ${JSON.stringify(walker.checks)}`);
  assert.deepEqual(walker.faults, []);
  await watched.close(expectedComplaints);
});

// Tests the welcome screen of newly started real nodes, and a UI that stays open while one node goes down.

import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";
import { browser } from "./page.ts";

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";

function run(command: string, env = {}): string {
  return execSync(command, { encoding: "utf8", stdio: "pipe", timeout: 20_000, env: { PATH: `${dirname(program!)}:${process.env.PATH}`, ...env } });
}

async function way(w: Watched, name: string): Promise<string> {
  await w.page.locator("#welcome").getByRole("button", { name }).click();
  return w.text("#welcome code", /./);
}

test("welcome: the suggested commands send lines to this node, and the lines appear automatically", { skip }, async (t) => {
  const node = await Oklog.start(program!);
  t.after(() => node.stop());
  const w = await Watched.open(browser, node.page);
  await w.text("main", /^Waiting for the first line.*Other machines cannot/);
  const [curl, files, otlp, pods] = [await way(w, "curl"), await way(w, "Files"), await way(w, "OpenTelemetry"), await way(w, "Kubernetes")];
  const manifests = run(pods.replace("/usr/share/doc/oklog", join(process.env.OKLOG_UI!, "../scripts/package.d")).replace(/kubectl.*/, "cat"), { IMAGE: "mine" });
  assert.ok(manifests.includes(`ingesters: ["${files.split("'")[3]}"]`) && manifests.includes("image: mine\n"));
  await w.page.locator("#q").fill("half typed");
  run(curl);
  await w.text("#list", /hello, oklog/);
  assert.equal(await w.page.locator("#q").inputValue(), "half typed");
  run(`echo web from an agent | ${files.replace(/-file '.*?'/, "")}`);
  const logs = JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords: [{ body: { stringValue: "from an SDK" } }] }] }] });
  run(`${otlp}\ncurl --json '${logs}' $OTEL_EXPORTER_OTLP_LOGS_ENDPOINT`);
  await w.text("#list", /from an agent.*from an SDK/);
  await w.close();
});

test("welcome: the first line received is shown even if its timestamp is old, and the welcome screen does not return", { skip }, async (t) => {
  const node = await Oklog.start(program!);
  t.after(() => node.stop());
  const w = await Watched.open(browser, node.page);
  const body = JSON.stringify({ streams: [{ stream: { app: "tea" }, values: [[`${Date.now() - 5 * 3_600_000}000000`, "long ago"]] }] });
  await fetch(await way(w, "Loki"), { method: "POST", headers: { "Content-Type": "application/json" }, body });
  await w.text("#list", /long ago/);
  await w.page.goto(node.page);
  await w.text(".empty", /^No lines match.*long ago/);
  await w.close();
});

test("welcome: if the node requires tokens, the suggested command includes a token, and rejected requests are shown", { skip }, async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "oklog-welcome-"));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const [access, open] = [join(dir, "access"), "everyone admin * open\n"];
  writeFileSync(access, open, { mode: 0o600 });
  const token = run(`oklog token ops -may admin -add ${access}`).trim();
  writeFileSync(access, readFileSync(access, "utf8").replace(open, ""));
  const node = await Oklog.start(program!, undefined, ["-access", access]);
  t.after(() => node.stop());
  const w = await Watched.open(browser, node.page);
  await w.page.locator("#token").fill(token);
  await w.page.keyboard.press("Enter");
  const curl = await w.text("#welcome code", /OKLOG_TOKEN/);
  run(curl);
  await w.text("#welcome .inputs", /1 rejected/);
  run(curl, { OKLOG_TOKEN: token });
  await w.text("#list", /hello, oklog/);
  await w.close(/status of 401/);
});

test("names: an idle UI notices that a node is down, and shows the node's name", { skip }, async (t) => {
  const cellar = await Oklog.start(program!, undefined, ["-name", "cellar"]);
  t.after(() => cellar.kill());
  const attic = await Oklog.start(program!, cellar, ["-name", "attic"]);
  t.after(() => attic.kill());
  const w = await Watched.open(browser, `${cellar.page}?q=tea`);
  await w.text("#members", /^OK2 nodes/);
  await w.text("#further", /^(No earlier|No matches since)/);
  await attic.kill();
  await w.text("#members", /^Problem/);
  await w.page.locator("#members").click();
  // The suggested command identifies the node by its ID, but the sentences must use its name.
  const warnings = await w.text(".attention", /Node attic at \S+ has been down since.*run oklog forget -accept-loss [0-9A-Z]{26}/);
  assert.equal(warnings.match(/has been down|is down/g)!.length, 1, warnings);
  assert.doesNotMatch(warnings.replace(/oklog forget -accept-loss [0-9A-Z]{26}/g, ""), /[0-9A-Z]{10}/);
  assert.deepEqual((await w.page.locator(".nodes b[title]").allTextContents()).sort(), ["attic", "cellar"]);
  await w.screenshot("dead-node");
  await w.close();
});

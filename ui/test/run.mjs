// How the tests of the page run. Both need `npm ci` once; the second also `npm run build`.
//
//   npm --prefix ui run test           the modules by themselves, in node
//   npm --prefix ui run test:browser   the built page in a real Chromium: against test/mock.ts, and
//                                      against a real node where OKLOG_BIN names the oklog program
//   node ui/test/run.mjs speed         how fast it is there, with OKLOG_BIN; scripts/bench page
//   node ui/test/run.mjs walk          a random walk in Chromium, with OKLOG_BIN, WALK_SEED and WALK_STEPS
//   node ui/test/run.mjs engines       the main journeys in Firefox and WebKit, with OKLOG_BIN
//
// A word behind the first two picks the files whose name holds it (several whole names: with commas), a second
// one the tests by their titles:
// `npm --prefix ui run test:browser page "hidden|seen"`.
//
// CHROMIUM names the browser (default: Debian's "chromium-headless-shell", or else "chromium"). With
// SCREENSHOTS=DIR the browser tests leave pictures of the page there. TypeScript is bundled by
// esbuild and run by node's own test runner; the last lines count the tests.
//
// The mock delays its answers by a seed, which is printed. OKLOG_MOCK_SEED=N repeats one.

import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { seedOf } from "./seed.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const kind = process.argv[2];
const out = join(here, "..", "node_modules", `.${kind}-tests`);

// The whole browser builds a window for each test, which costs more than the page in it.
const shell = "/usr/bin/chromium-headless-shell";
if (["browser", "walk"].includes(kind) && !process.env.CHROMIUM) {
  if (existsSync(shell)) process.env.CHROMIUM = shell;
  else console.log("These tests are faster after: apt-get install chromium-headless-shell");
}

if (kind !== "unit" && kind !== "engines") {
  const chromium = process.env.CHROMIUM ?? "/usr/bin/chromium";
  if (!existsSync(chromium))
    stop(`No browser at ${chromium}. Install it: apt-get install chromium`);
  if (!existsSync(join(here, "..", "dist", "index.html")))
    stop("The page is not built: npm --prefix ui run build");
}

const given = process.env.OKLOG_MOCK_SEED;
const seed = seedOf(join(here, ".."), given);
if (!seed) stop(`OKLOG_MOCK_SEED must be a whole number of at most 10 digits, not "${given}"`);
process.env.OKLOG_MOCK_SEED = seed;
if (kind === "unit" || kind === "browser") console.log(`The mock delays its answers by OKLOG_MOCK_SEED=${seed}`);

const words = (process.argv[3] ?? "").split(",");
const sources = readdirSync(join(here, kind)).filter(
  (f) => f.endsWith(".test.ts") && words.some((w) => (w.endsWith(".ts") ? f === w : f.includes(w))),
);
if (sources.length === 0) stop(`No file in ui/test/${kind} matches "${process.argv[3]}"`);
await build({
  entryPoints: sources.map((f) => join(here, kind, f)),
  outdir: out,
  outExtension: { ".js": ".mjs" },
  bundle: true,
  packages: "external",
  platform: "node",
  format: "esm",
  target: "node26",
  sourcemap: "inline",
  logLevel: "warning",
});
const timeout = kind === "walk" ? undefined : 900_000; // A walk limits the time of each step instead.
const ran = spawnSync(
  process.execPath,
  [
    "--enable-source-maps",
    "--test",
    "--test-reporter=spec",
    ...(process.argv[4] ? [`--test-name-pattern=${process.argv[4]}`] : []),
    ...sources.map((f) => join(out, f.replace(/\.ts$/, ".mjs"))),
  ],
  { stdio: "inherit", timeout, env: { ...process.env, OKLOG_UI: join(here, "..") } },
);
if (ran.status !== 0 && kind === "browser") console.log(`For the same delays: OKLOG_MOCK_SEED=${seed}`);
process.exit(ran.status ?? 1);

function stop(sentence) {
  console.error(sentence);
  process.exit(1);
}

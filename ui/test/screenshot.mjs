// Takes a screenshot of a page in Firefox or WebKit, once the page has stopped changing or after 20 seconds.

import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const entry = join(dirname(fileURLToPath(import.meta.url)), "engines", "driver.ts");
const { outputFiles } = await build({ entryPoints: [entry], format: "esm", write: false });
const { Driver, engines } = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

const [engine, url, file, size = "1366x768"] = process.argv.slice(2);
if (!engines.includes(engine) || !file || !/^\d+x\d+$/.test(size)) {
  console.error("Usage: node ui/test/screenshot.mjs firefox|webkit URL FILE.png [WIDTHxHEIGHT]");
  process.exit(2);
}

const driver = await Driver.start(engine, ...size.split("x").map(Number));
try {
  await driver.open(url);
  for (let attempt = 0, previous; attempt < 10; attempt++) {
    const text = await driver.evaluate(() => globalThis.document.body.innerText);
    if (text === previous) break;
    previous = text;
    await sleep(2000);
  }
  await driver.screenshot(file);
} catch (error) {
  console.error(error.message); // The stack trace would contain the whole bundled driver.
  process.exitCode = 1;
} finally {
  await driver.stop();
}

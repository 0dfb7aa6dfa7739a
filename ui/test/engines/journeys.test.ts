// Runs the main journeys in Firefox and WebKit against a real node. Set SCREENSHOTS=DIR to save a screenshot of each.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { push, Random, sendIrregularLogs } from "../browser/irregular.ts";
import { Incident } from "../browser/jobs/incident.ts";
import { Oklog } from "../browser/oklog.ts";
import { watchRows } from "../browser/overlaps.ts";
import { Driver, engines, keys, type Engine } from "./driver.ts";

let node: Oklog;
let incident: Incident;

before(async () => {
  assert.ok(process.env.OKLOG_BIN, "Set OKLOG_BIN to the path of the oklog program.");
  node = await Oklog.start(process.env.OKLOG_BIN);
  incident = new Incident();
  await incident.sendTo([node]);
  await sendIrregularLogs(node, new Random(1), incident.now - 3 * 3_600_000, incident.now);
});
after(() => node.kill());

// These protocols do not report errors, so the page records them in an attribute.
function recordErrors(): void {
  const { dataset } = document.documentElement;
  const record = (error: unknown) => void (dataset.errors = `${dataset.errors ?? ""}${String(error)}\n`);
  addEventListener("error", (e) => record(e.message));
  addEventListener("unhandledrejection", (e) => record(e.reason));
  console.error = record;
}

const errorsOf = (driver: Driver) => driver.evaluate(() => document.documentElement.dataset.errors ?? "");

async function open(driver: Driver, query: string): Promise<void> {
  assert.equal(await errorsOf(driver), "");
  await driver.open(new URL(query, node.page).href);
  await driver.evaluate(recordErrors);
  await driver.evaluate(watchRows);
}

const isCentred = () => {
  const [list, line] = ["#list", ".around .own"].map((selector) => document.querySelector(selector)!.getBoundingClientRect());
  return document.querySelectorAll(".near .one").length === 20 && Math.abs(line!.top + line!.bottom - list!.top - list!.bottom) / 2 < 22;
};

const journeys: Record<string, (driver: Driver, engine: Engine) => Promise<void>> = {
  "search: typing a search shows the matching lines": async (driver) => {
    await open(driver, "");
    await driver.click("#q");
    await driver.type(`seatmapexception${keys.enter}`);
    await driver.text("#count", new RegExp(`^${incident.exceptions.length} lines$`));
    await driver.text(".row mark", /^SeatMapException$/);
  },
  "rows: shortened names and IDs share the baseline of their row": async (driver) => {
    await open(driver, "?search=nobody");
    await driver.text(".row .short-id", /^[0-9a-f]{32}$/);
    await driver.text(".row .omitted", /./);
    const shifts = await driver.evaluate(() =>
      [...document.querySelectorAll(".row :is(.short-id, .omitted)")].map((e) => e.getBoundingClientRect().top - e.closest(".line, .topic, .host")!.getBoundingClientRect().top));
    assert.deepEqual([...new Set(shifts)], [0]);
    const clipped = await driver.evaluate(() => [...document.querySelectorAll(".row :is(.line, .topic, .host)")].filter((e) => e.scrollHeight > e.clientHeight + 1).length);
    assert.equal(clipped, 0);
  },
  "panel: an open line shows its root cause and its fields, and its ID is underlined": async (driver) => {
    await open(driver, "?search=SeatMapException");
    await driver.click(".row .time");
    await driver.text("#line .cause", /SocketTimeoutException/);
    assert.equal(await driver.evaluate(() => getComputedStyle(document.querySelector("#line .id-link")!).textDecorationLine), "underline");
    await driver.text("#line .fields", /trace_id/);
  },
  "request: an ID in the open line leads to the whole request": async (driver) => {
    await open(driver, "?search=SeatMapException");
    await driver.click(".row .time");
    await driver.click("#line .whole .id-link");
    await driver.text("#count", /^2 lines$/);
  },
  "context: a line is centred among its surrounding lines, and so is the line of its shared link": async (driver) => {
    const [from, to] = [50, 10].map((minutes) => new Date(incident.now - minutes * 60_000).toISOString());
    await open(driver, `?search=jammed&from=${from}&to=${to}`);
    await driver.click(".row .time");
    await driver.click("#line button", "Surrounding lines");
    await driver.waitFor(isCentred);
    const id = await driver.evaluate(() => /[0-9a-f]{32}/.exec(document.querySelector(".around .own")!.textContent)![0]);
    await driver.evaluate(() => void (navigator.clipboard.writeText = async (text) => void (document.body.dataset.copied = text)));
    await driver.click("#line button", "Copy link");
    await open(driver, await driver.waitFor(() => document.body.dataset.copied));
    await driver.text(".around .own", new RegExp(id));
    await driver.waitFor(isCentred);
  },
  "chart: the histogram is drawn, and a click on it zooms in": async (driver) => {
    await open(driver, "");
    await driver.text("#bars", /Lines per/);
    await driver.waitFor(() => {
      const canvas = document.querySelector<HTMLCanvasElement>("#bars canvas")!;
      return canvas.getContext("2d")!.getImageData(0, 0, canvas.width, canvas.height).data.filter((byte) => byte > 0).length > 10_000;
    });
    await driver.click("#bars .chart");
    await driver.text("#bars button", /^Zoom out$/);
    await driver.text("#period", / – /);
  },
  "cards: a finding leads to its lines": async (driver) => {
    await open(driver, "");
    await driver.click("#changes li button", "SeatMapException");
    await driver.text("#count", new RegExp(`^${incident.exceptions.length} lines$`));
  },
  "sidebar: a value narrows the search": async (driver) => {
    await open(driver, "?search=jammed");
    await driver.click("#side button, #side label", "depot");
    await driver.waitFor(() => location.search.includes("depot"));
    await driver.text(".row .line", /Weighing failed/);
    await driver.waitFor(() => !document.querySelector("#list")!.textContent.includes("label"));
  },
  "live: a new line appears at the bottom of the list": async (driver, engine) => {
    await open(driver, "");
    await driver.click("#live");
    await driver.text("#state", /^live$/);
    await push(node, { service: "depot" }, [[Date.now(), `INFO Greetings to ${engine}`]]);
    await driver.waitFor((text) => {
      const row = [...document.querySelectorAll(".row")].at(-1)!;
      return row.textContent.includes(text) && row.getBoundingClientRect().bottom <= document.querySelector("#list")!.getBoundingClientRect().bottom;
    }, engine);
  },
  "dialog: Escape closes a dialog and returns the focus to its button": async (driver) => {
    await open(driver, "");
    await driver.click("#pin");
    await driver.text("dialog[open] h2", /Pin/);
    await driver.type(keys.escape);
    await driver.waitFor(() => !document.querySelector("dialog[open]") && document.activeElement!.id === "pin");
    await driver.click("#members");
    await driver.text("dialog[open]", /127\.0\.0\.1/);
  },
};

for (const engine of engines) {
  test(engine, async (t) => {
    const driver = await Driver.start(engine);
    t.after(() => driver.stop());
    for (const [title, journey] of Object.entries(journeys)) {
      await t.test(`${engine} ${title}`, async () => {
        try {
          await journey(driver, engine);
        } finally {
          if (process.env.SCREENSHOTS) await driver.screenshot(join(process.env.SCREENSHOTS, `${engine}-${title.split(":")[0]}.png`));
        }
        assert.equal(await errorsOf(driver), "");
      });
    }
  });
}

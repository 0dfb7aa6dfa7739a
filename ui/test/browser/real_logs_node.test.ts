// Tests rows, names, IDs and the panel with lines that resemble those of Spring services in Kubernetes.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser, Locator } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { Oklog } from "./oklog.ts";

const program = process.env.OKLOG_BIN;
const options = { skip: program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program" };

const services = ["travel", "travel2", "reservation", "reservation-other"].map((name) => `railway-${name}-backend-service`);
const traces = ["4bf92f3577b34da6a3ce929d0e0e4736", "0af7651916cd43dd8448eb211c80319c"];
const order = "0b7c1f52-876a-4af3-b920-c50a90c90b04";
const message = `[findSeats][Look for the remaining seats] of order ${order} ${"without raising an IllegalStateException ".repeat(4)}today`;
const lineOf = (trace: string) => `03:07:11.312 INFO  r.s.i.SeatServiceImpl#372 TraceID: ${trace} SpanID: 00f067aa0ba902b7 ${message}`;

let node: Oklog;
let browser: Browser;

before(async () => {
  if (!program) return;
  [node, browser] = await Promise.all([Oklog.start(program), launch()]);
  const streams = services.map((service, i) => ({
    stream: { service, pod: `${service}-5c66d57d58-k2xq${i}` },
    values: traces.map((trace, k) => [`${Date.now() - 60_000 + 1000 * k}000000`, lineOf(trace)]),
  }));
  const sent = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ streams }) };
  assert.ok((await fetch(`http://${node.api}/loki/api/v1/push`, sent)).ok);
});
after(() => program && Promise.all([browser.close(), node.stop()]));

async function open(query = "", width = 1366): Promise<Watched> {
  const w = await Watched.open(browser, `${node.page}?${query}`, { viewport: { width, height: 768 } });
  await w.text("#count", /^\d lines$/);
  return w;
}

async function openLine(w: Watched): Promise<void> {
  await w.page.locator(".row .time").last().click();
  await w.text("#line .whole", /TraceID/);
}

// Returns the characters of each element that no enclosing element clips.
const visibleTexts = (all: Locator) =>
  all.evaluateAll((elements) =>
    elements.map((element) => {
      const nodes = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
      const range = document.createRange();
      let text = "";
      while (nodes.nextNode()) {
        let limit = Infinity;
        for (let e = nodes.currentNode.parentElement; e; e = e.parentElement) {
          if (getComputedStyle(e).overflowX !== "visible") limit = Math.min(limit, e.getBoundingClientRect().right + 0.5);
        }
        [...nodes.currentNode.textContent!].forEach((char, at) => {
          range.setStart(nodes.currentNode, at);
          range.setEnd(nodes.currentNode, at + 1);
          if (range.getBoundingClientRect().right <= limit) text += char;
        });
      }
      return text;
    }),
  );

test("real logs: rows begin with their message, and no two services or pods look the same", options, async () => {
  for (const width of [1366, 900, 390]) {
    const w = await open("", width);
    const rows = await visibleTexts(w.page.locator(".row .line"));
    assert.deepEqual(rows.map((row) => row.slice(0, 40)), Array(8).fill(message.slice(0, 40)), `${width} px`);
    const assertDistinct = async (selector: string) => {
      await w.text(selector, /railway/);
      const names = await visibleTexts(w.page.locator(selector));
      assert.equal(new Set(names).size, services.length, `${selector} at ${width} px: ${names.join(" ")}`);
    };
    await assertDistinct(".row .topic");
    await assertDistinct(".row .host");
    if (width === 390) await w.page.getByRole("button", { name: "Fields", exact: true }).click();
    await assertDistinct("#side .group:first-of-type .text");
    await w.page.goto(`${node.page}?tab=services`);
    await assertDistinct("#services tbody th");
    await w.close();
  }
});

test("real logs: a match in the heading stays visible, and copying and the Raw view give the exact text", options, async () => {
  const w = await open("q=SeatServiceImpl%23372");
  await w.text(".row mark", /Seat/);
  const [row] = await visibleTexts(w.page.locator(".row .line").last());
  assert.match(row!, /^r\.s\.i\.SeatServiceImpl#372 \[findSeats\].* of order /);
  const selected = (selector: string) =>
    w.page.locator(selector).last().evaluate((e) => {
      getSelection()!.selectAllChildren(e);
      return getSelection()!.toString();
    });
  assert.ok((await w.page.locator(".row .short-id").first().boundingBox())!.width < 80);
  assert.equal(await selected(`.row .short-id:text("${order}")`), order);
  assert.ok(services.includes(await selected(".row .topic")));
  await w.view("Raw");
  assert.equal((await w.lines()).at(-1), lineOf(traces[1]!));
  await w.close();
});

test("real logs: a click or Enter on an ID in the panel finds its lines in all services", options, async () => {
  const w = await open(`where=service_name%3D${services[0]}`);
  await openLine(w);
  assert.equal(await w.page.locator(".whole").innerText(), lineOf(traces[1]!));
  await w.page.getByRole("button", { name: `TraceID: ${traces[1]}` }).click();
  await w.text("#count", /^4 lines$/);
  assert.deepEqual((await w.page.locator(".row .topic").allTextContents()).sort(), [...services].sort());
  await openLine(w);
  await w.page.getByRole("button", { name: "Copy link", exact: true }).focus();
  for (const key of ["Tab", "ArrowRight", "ArrowRight", "Enter"]) await w.page.keyboard.press(key);
  await w.text("#count", /^8 lines$/);
  assert.equal(new URL(w.page.url()).searchParams.get("q"), order);
  await w.close();
});

test("real logs: the panel wraps between words, and keeps the width that the mouse or the keyboard gave it", options, async () => {
  const w = await open();
  await openLine(w);
  const brokenWords = await w.page.locator(".whole").evaluate((box) => {
    const text = box.lastChild!;
    const range = document.createRange();
    return [...text.textContent!.matchAll(/\w+/g)].filter((word) => {
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      return range.getClientRects().length > 1;
    }).length;
  });
  assert.equal(brokenWords, 0);
  const edge = w.page.getByRole("separator", { name: "Resize the details" });
  const left = async () => {
    await w.text("#line .whole", /TraceID/);
    const [list, panel] = [(await w.page.locator("#list").boundingBox())!, (await w.page.locator("#line").boundingBox())!];
    assert.ok(Math.abs(list.x + list.width - panel.x) < 1, "the list ends where the panel begins");
    return Math.round(panel.x);
  };
  const initial = await left();
  await edge.hover();
  await w.page.mouse.down();
  await w.page.mouse.move(700, 500);
  await w.page.mouse.up();
  assert.equal(await left(), 700);
  await edge.press("ArrowRight");
  assert.equal(await left(), 757);
  await w.page.reload();
  await openLine(w);
  assert.equal(await left(), 757);
  await edge.press("End");
  assert.equal(await left(), 532, "the list keeps 300 px");
  await edge.dblclick();
  assert.equal(await left(), initial);
  await w.close();
});

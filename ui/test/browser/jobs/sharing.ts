// Defines the jobs that share the current view, export it to a file, and check the cluster's health.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Download } from "playwright-core";
import { Watched } from "../chromium.ts";
import type { Job } from "./job.ts";
import type { Person } from "./person.ts";

export const share: Job = {
  name: "share a link and open it on another node",
  picture: "link",
  from: "?q=receipt",
  async mouse(p) {
    await p.click(p.page.locator(".row .line").last());
    await p.click(p.button("Copy link"));
  },
  async keyboard(p) {
    await p.reach(p.page.locator("#list"));
    await p.press("ArrowDown", "Enter");
    await p.reach(p.button("Copy link"));
    await p.press("Enter");
  },
  async sees(p, { nodes }) {
    await p.button("Copied").waitFor();
    await p.page.context().grantPermissions(["clipboard-read"]);
    const link = new URL(await p.page.evaluate(() => navigator.clipboard.readText()));
    const marked = '.row > [aria-selected="true"] .time';
    const time = await p.page.locator(marked).textContent();
    link.host = nodes[1]!.api; // The link works on any node.
    const other = await Watched.open(p.page.context().browser()!, link.href);
    assert.equal(await other.text(marked, /:/), time);
    assert.ok(await other.page.locator(marked).isVisible());
    await other.close();
  },
};

const downloads = new WeakMap<Person, Download>();

const menuOf = (p: Person) => p.page.getByLabel(p.t("Download all matching lines"));

async function download(p: Person, kind: string): Promise<void> {
  const menu = menuOf(p);
  const link = p.page.getByRole("link", { name: p.t(kind) });
  const begins = p.page.waitForEvent("download");
  if (p.way === "keyboard") {
    await p.reach(menu);
    await p.press("Enter");
    await p.reach(link);
    await p.press("Enter");
  } else {
    await p.click(menu);
    await p.click(link);
  }
  downloads.set(p, await begins);
}

const found = "bank does not answer";

export const exportLines: Job = {
  name: "export the matching lines",
  picture: "export",
  checksEachWay: true,
  from: `?q=${encodeURIComponent(found)}&where=topic%3Dpayments`,
  mouse: (p) => download(p, "CSV: for a spreadsheet"),
  keyboard: (p) => download(p, "JSON lines: with time, topic and labels"),
  phone: (p) => download(p, "Text: the original lines"),
  async sees(p, { shop }) {
    const file = downloads.get(p)!;
    const lines = readFileSync(await file.path(), "utf8").trimEnd().split("\n");
    const name = { mouse: "oklog.csv", keyboard: "oklog.jsonl", phone: "oklog.log" }[p.way];
    assert.equal(file.suggestedFilename(), name);
    if (p.way === "mouse") assert.match(lines.shift()!, /^\uFEFFtime,topic,host,line\r?$/);
    assert.equal(lines.length, shop.failed.length);
    for (const line of lines) assert.ok(line.includes(found), line);
    if (p.way === "mouse") await menuOf(p).click(); // Open the menu for the screenshot.
    if (p.way === "keyboard") assert.equal((JSON.parse(lines[0]!) as { topic: string }).topic, "payments");
  },
};

export const health: Job = {
  name: "see the cluster's health",
  picture: "cluster",
  mouse: (p) => p.click(p.page.locator("#members")),
  async keyboard(p) {
    await p.reach(p.page.locator("#members"));
    await p.press("Enter");
  },
  async sees(p) {
    const facts = [p.like("{n} nodes", { n: 3 }), p.like("{n} replicas", { n: 2 }), p.like("query results are complete")];
    await p.watched.text("dialog .facts", new RegExp(p.like("OK") + facts.join(" · ")));
    assert.equal(await p.page.locator("dialog .nodes:not(.inputs) tbody tr").count(), 3);
  },
};

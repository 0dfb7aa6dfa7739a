// Tests viewing and configuring a cluster's agents in the web UI.

import assert from "node:assert/strict";
import { test } from "node:test";
import { see, Watched } from "./chromium.ts";
import { take } from "./jobs/picture.ts";
import { browser, home, mock } from "./page.ts";

const nginx = { path: ["/var/log/nginx/*.log"], topic: "web", tags: ["web"] };

function fill(machines: number): void {
  mock.agents.all = Array.from({ length: machines }, (_, i) => {
    const tag = i % 4 === 0 ? "web" : "db";
    return { id: `${tag}${i}-3f2a`, host: `${tag}${i}`, tags: [tag, i % 3 ? "eu" : "us"], rate: i };
  });
}

test("agents: a list of a thousand machines can be scrolled and sorted while their line rates are updated", async () => {
  fill(1000);
  Object.assign(mock.agents.all[9]!, { state: "lost" });
  Object.assign(mock.agents.all[4]!, { error: "/var/log/nginx/access.log: permission denied" });
  mock.documents.put("input", "nginx", nginx);
  const w = await Watched.open(browser, home + "#agents", { viewport: { width: 1100, height: 640 } });
  await w.text("nav", /^Machines 1,000Tags 4Inputs 1999 OK1 lost/);
  await w.text(".agents-table .all", /^db9.*web4.*db1/); // Agents with problems come first.
  await take(w.page, "agents");
  const grid = w.page.getByRole("grid", { name: "Machines" });
  await grid.getByRole("button", { name: "Lines/s" }).click();
  await w.text(".agents-table .all .line", /^db999/);
  await w.page.mouse.move(5, 5); // Move the pointer off the rows.
  for (const a of mock.agents.all) a.rate = 2000 - a.rate!;
  await w.text(".agents-table .all .line", /^web0.*2k/);
  const frames = await w.page.evaluate(async () => {
    const table = document.querySelector(".agents-table")!;
    const took: number[] = [];
    for (let last = performance.now(), end = last + 2500; last < end; ) {
      table.scrollTop = (table.scrollTop + 400) % table.scrollHeight;
      const now = await new Promise<number>((drawn) => requestAnimationFrame(drawn));
      took.push(now - last);
      last = now;
    }
    return took.sort((x, y) => x - y);
  });
  assert.ok(frames[frames.length >> 1]! < 1000, `half of the frames took longer than ${frames[frames.length >> 1]} ms`);
  assert.ok((await grid.getByRole("row").count()) < 60, "only those in sight are there");
  await w.page.getByLabel("Filter").fill("99 tag:web");
  await w.text(".agents-table [role=status]", /^2 rows$/); // web992, web996
  await see(w.page, "hidden");
  const asked = mock.agents.polls;
  await w.page.waitForTimeout(2500);
  assert.equal(mock.agents.polls, asked, "nobody looks");
  await see(w.page, "visible");
  while (mock.agents.polls === asked) await w.page.waitForTimeout(20);
  await w.close();
});

test("agents: a bulk change names each machine on which it failed", async () => {
  fill(8);
  mock.agents.all[4]!.error = "/var/log/nginx/access.log: permission denied";
  mock.documents.put("input", "nginx", nginx);
  const w = await Watched.open(browser, home);
  await w.fullBar();
  await w.page.getByLabel("Manage", { exact: true }).click();
  await w.page.getByRole("button", { name: "Agents and their inputs" }).click();
  await w.text(".agents-table .all", /^web4.*db1/);
  for (const host of ["db1", "db2", "web4"]) await w.page.getByLabel(`Select ${host}`, { exact: true }).check();
  await w.page.getByLabel("New tags").fill("shop");
  await w.page.getByLabel("Remove tag db").click();
  await w.page.getByRole("button", { name: "Change tags" }).click();
  await w.text(".agents-change h3", /^Tags of 3 machines: \+shop −db$/);
  await w.text(".agents-change", /web4Tags addedshop.*No known machine is affected/);
  mock.documents.refusal = "the disk of this node is full";
  mock.documents.refused = /db2/;
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.text(".agents-change", /2 of 3 saved.*db2: the disk of this node is full/);
  mock.documents.refusal = "";
  await w.page.getByRole("button", { name: "Try again" }).click();
  await w.text(".agents-change", /3 of 3 saved/);
  assert.deepEqual(mock.documents.all.get("agent/db1-3f2a")!.document, { add: ["shop"], remove: ["db"] });
  await w.page.getByRole("button", { name: /^Inputs/ }).click();
  await w.page.getByText("nginx", { exact: true }).click();
  await w.page.getByRole("button", { name: "Collect again" }).click();
  await w.text(".warns", /will be duplicated/);
  await w.text(".reach", /^nginx is collected again on 2 machines: web0, web4$/);
  await w.page.getByRole("button", { name: "Collect again" }).click();
  await w.text(".following", /1 of 2 updated.*web4: .*permission denied/);
  await w.screenshot("agents-followed");
  await w.close(/status of 400/);
});

test("agents: an edit conflict shows both versions, and a validation error appears next to its field", async () => {
  fill(8);
  mock.tokens.add("oklog_ops", { name: "ops", may: "admin" });
  mock.tokens.byAddress = { name: "all", may: "read" };
  mock.documents.put("input", "nginx", nginx);
  const w = await Watched.open(browser, home + "#agents");
  await w.text(".guest", /asked for an admin token/);
  await w.page.getByRole("button", { name: /^Inputs/ }).click();
  await w.page.getByText("nginx", { exact: true }).click();
  await w.page.getByRole("button", { name: "Edit" }).click();
  await w.page.getByLabel("Topic").fill("mine");
  await w.page.getByRole("button", { name: "Continue" }).click();
  await w.text(".differences", /^Topicwebmine$/);
  const release = mock.agents.hold(); // The token is accepted even while the list of agents is loading.
  await w.page.getByRole("button", { name: "Save" }).click();
  mock.documents.refusal = 'topic: "mine" is no topic';
  mock.documents.invalidKey = "topic";
  await w.page.getByLabel(/admin token/).fill("oklog_ops");
  await w.page.keyboard.press("Enter");
  release();
  await w.text("div:has(> #agents-topic) .error", /^topic: "mine" is no topic$/);
  assert.equal(await w.page.evaluate(() => document.activeElement!.id), "agents-topic");
  mock.documents.refusal = "";
  mock.documents.put("input", "nginx", { ...nginx, topic: "theirs" }, "bob");
  await w.page.getByRole("button", { name: "Continue" }).click();
  await w.page.getByRole("button", { name: "Save" }).click();
  await w.text(".conflict", /^bob saved a different version.*TheirsYoursTopictheirsmine/);
  await w.screenshot("agents-conflict");
  await w.page.getByRole("button", { name: "Overwrite with yours" }).click();
  await w.text(".following", /^2 of 2 updated$/);
  assert.equal(mock.documents.all.get("input/nginx")!.document.topic, "mine");
  await w.page.getByRole("button", { name: "Undo" }).click();
  await w.page.getByRole("button", { name: "Undo" }).click();
  await w.text(".following", /^2 of 2 updated$/);
  assert.equal(mock.documents.all.get("input/nginx")!.document.topic, "theirs");
  await w.close(/status of 40[0139]/);
});

test("agents: if the node cannot preview a change, the UI reports this and still allows saving", async () => {
  fill(8);
  mock.agents.previews = false;
  mock.documents.put("input", "nginx", nginx);
  const w = await Watched.open(browser, home + "#agents");
  await w.page.getByRole("button", { name: /^Inputs/ }).click();
  await w.text(".agents-table .all", /2 of 2/);
  await w.page.getByText("nginx", { exact: true }).click();
  await w.page.getByRole("button", { name: "Delete" }).click();
  await w.text(".reach", /^A preview of the affected machines is not available/);
  await w.page.getByRole("button", { name: "Delete" }).click();
  await w.text(".agents-change", /Saved. It is not known which machines are affected/);
  assert.equal(mock.documents.all.has("input/nginx"), false);
  await w.close(/status of 503/);
});

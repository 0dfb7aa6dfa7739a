// Tests everyday tasks ("jobs") in the web UI, on three real nodes that keep receiving an online shop's logs. A job
// must take at most three clicks. There are six modes: each input method (mouse, keyboard or phone) runs once in
// English, and once in Chinese with the dark theme. Each job runs in some of these modes, or in all of them if
// OKLOG_ALL_JOBS=1 is set (scripts/test --all). LINES sets the number of lines in the last hour. docs/web-ui.md
// describes the same jobs, and PICTURES=DIR generates its screenshots.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { launch, Watched } from "./chromium.ts";
import { boardOfThree, compareWithHourBefore, findUnusual, newSinceYesterday, percentileByPath } from "./jobs/analysing.ts";
import { Cluster } from "./jobs/cluster.ts";
import { findError, findId, followRequest, seeBefore } from "./jobs/finding.ts";
import { clicksMost, ways, type Job } from "./jobs/job.ts";
import { filterByField, leaveOut } from "./jobs/narrowing.ts";
import { Person } from "./jobs/person.ts";
import { take } from "./jobs/picture.ts";
import { sortByColumn } from "./jobs/rows.ts";
import { exportLines, health, share } from "./jobs/sharing.ts";
import { countByMinute, followLive, zoom } from "./jobs/time.ts";
import { typingJobs } from "./jobs/typing.ts";

const jobs: readonly Job[] = [
  ...[findError, seeBefore, share, followLive, countByMinute, zoom],
  ...[filterByField, leaveOut, followRequest, exportLines, health, findId],
  sortByColumn,
  ...typingJobs,
  ...[newSinceYesterday, findUnusual, compareWithHourBefore, percentileByPath, boardOfThree],
];
const modes = (["en", "zh"] as const).flatMap((language) => ways.map((way) => ({ way, language })));

// By default, a job runs with the mouse in English, as in the screenshots, and in one other mode chosen round-robin.
function modesOf(job: Job): typeof modes {
  if (process.env.OKLOG_ALL_JOBS) return modes;
  if (job.checksEachWay) return modes.filter(({ language }) => language === "en");
  const turn = jobs.filter((other) => !other.checksEachWay).indexOf(job);
  return [modes[0]!, modes[1 + (turn % (modes.length - 1))]!];
}

const program = process.env.OKLOG_BIN;
const skip = program ? false : "SKIPPED: OKLOG_BIN does not name the oklog program";

let browser: Browser;
let cluster: Cluster;

before(async () => {
  if (!program) return;
  browser = await launch();
  cluster = await Cluster.start(program);
});
after(async () => {
  await browser?.close();
  await cluster?.stop();
});

for (const job of jobs) {
  for (const { way, language } of modesOf(job)) {
    test(`jobs: ${job.name} (${way}${language === "zh" ? ", Chinese, dark" : ""})`, { skip, timeout: 60_000 }, async () => {
      const p = await Person.at(browser, cluster.nodes[0]!.page + (job.from ?? ""), way, language);
      await (job[way] ?? job.mouse)(p, cluster);
      await job.sees(p, cluster);
      assert.ok(p.clicks <= (way === "keyboard" ? 0 : clicksMost), `${p.clicks} clicks`);
      assert.equal(await p.page.evaluate(() => document.documentElement.scrollWidth), p.page.viewportSize()!.width);
      await p.watched.screenshot(`${job.picture}-${way}-${language}`);
      if (language === "en" && way === "mouse") await take(p.page, job.picture);
      if (language === "en" && way === "phone" && job === zoom) await take(p.page, "phone");
      await p.watched.close();
    });
  }
}

test("jobs: if a node goes down during a session, a single notice reports it and no lines are lost", { skip, timeout: 60_000 }, async () => {
  const p = await Person.at(browser, `${cluster.nodes[0]!.page}?q=receipt&window=12h`, "mouse"); // No line ages out of this range.
  const chinese = await Watched.open(browser, cluster.nodes[1]!.page, { locale: "zh-CN", colorScheme: "dark" });
  const before = await p.watched.text("#count", /^\d+ lines$/);
  await cluster.nodes[2]!.kill();
  await p.click(p.page.locator("#query"));
  await p.watched.text("#notices", /^(Some nodes did not respond|Partial result)/);
  assert.ok(parseInt(await p.watched.text("#count", /^\d+ lines$/)) >= parseInt(before), "nothing is lost");
  const said = await p.page.locator("header :is(#cluster, .notice):visible").all();
  assert.equal(said.length, 1);
  assert.ok((await said[0]!.boundingBox())!.height < 34);
  await p.watched.text("#members", /^Problem/);
  await p.watched.close();

  await chinese.ask("receipt");
  await chinese.text(".notice li", /节点/);
  for (const why of await chinese.page.locator(".notice li").allTextContents())
    assert.doesNotMatch(why.replace(/\b[0-9A-Z]{10,26}\b/g, ""), /[a-z]{3}/i);
  await chinese.close();
});

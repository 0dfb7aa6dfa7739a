// Tests entering a search, storing it in the URL, and the notices about its result.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServerResponse } from "node:http";
import { begin, ndjson, ok, write } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock, sample } from "./page.ts";

const answer =
  (...lines: string[]) =>
  (_p: URLSearchParams, res: ServerResponse) =>
    void ok(res).end(lines.join(""));

test("search: one click filters by a line's label and adds the filter to the link", async () => {
  const labels = { host: "web1", source: "/var/log/<b>.log" };
  mock.query = answer(ndjson({ line: "GET /tea", labels }));
  const w = await Watched.open(browser, home + "?q=&where=env!=dev");
  await w.text("#count", /^1 line$/);
  assert.deepEqual(mock.last().getAll("where"), ["env!=dev"]);
  await w.page.locator(".row .line").click();
  await w.page.locator(".fields tr", { hasText: "source" }).getByText("+").click();
  await w.text("#conditions", /env!=devsource=\/var\/log\/<b>\.log/);
  const both = ["env!=dev", "source=/var/log/<b>.log"];
  await mock.receives("where", ...both);
  assert.deepEqual(new URL(w.page.url()).searchParams.getAll("where"), both);
  await w.page.locator(".chip .remove").first().click();
  await w.text("#conditions", /^source=\/var\/log\/<b>\.log$/);
  await w.text("#count", /^1 line$/);
  await mock.receives("where", ...both.slice(1));
  await w.close();
});

test("search: a rejected query shows the reason that the node gave", async () => {
  mock.query = (_p, res) =>
    void res
      .writeHead(400, { "Content-Type": "text/plain", "X-Oklog-Refusal": "invalid_query", "X-Oklog-Refusal-Values": "problem=regex_parenthesis&part=(" })
      .end("a reworded message\n");
  const w = await Watched.open(browser, home + "?q=(&regex=true");
  await w.text(".notice.error", /^The regular expression is missing a closing “\)”: \($/);
  mock.query = (_p, res) => void res.writeHead(400).end("a reason that the page does not know\n");
  await w.ask("tea");
  await w.text(".notice.error", /^The search failed: a reason that the page does not know \(HTTP 400\)$/);
  await w.text("#state", /failed/);
  await w.screenshot("refused");
  await w.close(/status of 400/);
});

test("search: a partial result is labelled as partial and lists what is missing", async () => {
  mock.query = (_p, res) =>
    void ok(res, "partial").end(
      ndjson({ line: "one" }) +
        '{"coverage":"partial","missing":["segment 01J: its checksum is wrong"]}\n',
    );
  const w = await Watched.open(browser, home);
  await w.ask("");
  await w.text(
    ".notice.error",
    /Partial result.*may be missing.*segment 01J: its checksum is wrong/,
  );
  await w.text("#count", /^1 line$/);
  await w.screenshot("partial");
  await w.close();
});

test("search: a notice appears only if the node reports that the result is incomplete or that some lines have expired", async () => {
  const w = await Watched.open(browser, home);
  mock.query = (_p, res) => void ok(res, "degraded").end(ndjson({ line: "one" }));
  await w.ask("degraded");
  await w.text(".notice.warning", /Some nodes did not respond.*the result is complete/);
  mock.query = (_p, res) => {
    res.setHeader("X-Oklog-From", "2026-11-21T03:04:05Z");
    ok(res).end('{"coverage":"full","missing":[],"since":"2999-01-01T00:00:00Z"}\n');
  };
  await w.ask("retention");
  await w.text(".notice.warning", /older than 2999-01-01 .*have expired/);
  await w.text("#count", /^no matches$/);
  await w.close();
});

test("search: a result is never reported as complete if the connection breaks", async () => {
  mock.query = (_p, res) => void ok(res).write(ndjson({ line: "one" }), () => res.destroy());
  const w = await Watched.open(browser, home);
  await w.ask("");
  await w.text(".notice.error", /connection to the node was lost.*may be missing/);
  await w.text("#count", /so far$/);
  await w.text("#state", /failed/);
  await w.close(/ERR_/);
});

test("search: a result is shown as complete only if the response ends with a completion marker, even behind a proxy", async () => {
  // This response has neither trailers nor a coverage header.
  mock.query = (_p, res) => void ok(res, "").end(ndjson({ line: "one" }));
  const w = await Watched.open(browser, home);
  await w.ask("whole");
  await w.text("#count", /^1 line$/);
  assert.equal(await w.page.locator("#notices .notice").count(), 0);
  // This response is truncated, but ends cleanly at the HTTP level.
  mock.query = (_p, res) => void begin(res).end(ndjson({ line: "one" }));
  await w.ask("cut");
  await w.text(".notice.error", /response was cut off\. .*may be missing/);
  await w.text("#count", /^1 line so far$/);
  await w.close();
});

test("search: an unreachable node produces a connection error", async () => {
  const w = await Watched.open(browser, home);
  await mock.stop();
  await w.ask("");
  await w.text(".notice.error", /Cannot connect to the node/);
  await w.close(/ERR_/);
});

test("search: lines are shown while the response is still arriving, and Stop cancels the query", async () => {
  let closed = false;
  mock.query = async (_p, res) => {
    res.on("close", () => (closed = true));
    await write(ok(res), ndjson({ line: "early" }));
  };
  const w = await Watched.open(browser, home);
  await w.ask("");
  await w.text(".row .line", /early/);
  await w.text("#state", /searching/);
  await w.page.getByRole("button", { name: "Stop" }).click();
  await w.text("#state", /stopped/);
  await w.text("#count", /^1 line so far$/);
  assert.equal(await w.page.locator("#stop").count(), 0);
  await w.page.locator("#q").focus();
  while (!closed) await new Promise((done) => setImmediate(done));
  await w.close();
});

test("search: an empty result shows a hint if a case-insensitive search would match", async () => {
  mock.query = (p, res) => void ok(res).end(p.has("i") ? ndjson({ line: "ERROR" }) : "");
  mock.reasons = [{ code: "any_case", text: "a case-insensitive search would find matches" }];
  const w = await Watched.open(browser, home + "?q=Error");
  await w.text(".notice.note", /a case-insensitive search would find matches/);
  mock.reasons = [];
  await w.screenshot("nothing-found");
  await w.page.getByRole("button", { name: "Ignore case" }).click();
  await w.text("#count", /^1 line$/);
  assert.match(w.page.url(), /q=Error&i=fold/);
  await w.close();
});

test("search: the URL contains the exact search, and is enough to repeat it", async () => {
  const q = "a&b=c#d+e%f g?ü";
  mock.query = answer(ndjson({ line: q }));
  const w = await Watched.open(browser, home + "?q=&where=topic%3Dx%26y");
  await w.page.locator("#range").selectOption("3d");
  await w.ask(q);
  await w.text("#count", /^1 line$/);
  await mock.receives("q", q);
  assert.equal(mock.last().get("where"), "topic=x&y");
  assert.equal(mock.last().get("from"), "72h");
  const again = await Watched.open(browser, w.page.url());
  await again.text("#count", /^1 line$/);
  assert.equal(await again.page.locator("#q").inputValue(), q);
  assert.equal(await again.page.locator("#range").inputValue(), "3d");
  assert.deepEqual(Object.fromEntries(mock.last()), Object.fromEntries(mock.last("query", 1)));
  await again.close();
  await w.close();
});

test("search: the Back and Forward buttons repeat searches", async () => {
  mock.query = (p, res) => void ok(res).end(ndjson({ line: `about ${p.get("q")}` }));
  const w = await Watched.open(browser, home);
  await w.ask("one");
  await w.text(".row .line", /^about one$/);
  await w.ask("two");
  await w.text(".row .line", /^about two$/);
  await w.page.goBack();
  await w.text(".row .line", /^about one$/);
  assert.equal(await w.page.locator("#q").inputValue(), "one");
  await w.page.goForward();
  await w.text(".row .line", /^about two$/);
  await w.page.goBack();
  await w.page.goBack();
  await w.text(".row .line", /^about $/);
  await w.close();
});

test("search: absolute times are shown in local time but sent in UTC", async () => {
  mock.query = answer(ndjson({ line: "x" }));
  const w = await Watched.open(browser, home);
  await w.page.locator("#range").selectOption("absolute");
  await w.page.getByLabel("From").fill("2026-07-01T12:00");
  await w.page.getByLabel(/^To\b/).fill("2026-07-01T13:30");
  await w.ask("");
  await w.text("#count", /^1 line$/);
  await mock.receives("from", "2026-07-01T10:00:00.000Z");
  assert.equal(mock.last().get("to"), "2026-07-01T11:29:59.999Z");
  await w.close();
});

test("search: pasted times are accepted in common formats, and the UI shows the range as it was parsed", async () => {
  mock.query = (p, res) => {
    res.setHeader("X-Oklog-From", p.get("from")!);
    res.setHeader("X-Oklog-To", p.get("to")!);
    ok(res).end(ndjson({ line: "x" }));
  };
  const w = await Watched.open(browser, `${home}?q=&from=2026-07-01 12:00:34,042&to=12:05`);
  await w.text("#period", /^2026-07-01 12:00:34.042 – 2026-07-01 12:05:59$/);
  await mock.receives("from", "2026-07-01T10:00:34.042Z");
  assert.equal(await w.page.locator("#from").inputValue(), "2026-07-01 12:00:34.042");
  await w.page.locator("#from").fill("2026-07-01T14:00:34,042123456+02:00");
  await w.page.locator("#to").fill("2026-07-01 15:00");
  await w.ask("");
  await w.text("#period", /^2026-07-01 14:00:34.042 – 2026-07-01 14:59:59$/);
  // The browser's native date picker fills in the field.
  await w.page.locator("#to-calendar").fill("2026-07-01T16:30");
  assert.equal(await w.page.locator("#to").inputValue(), "2026-07-01 16:30");
  await w.screenshot("range");
  await w.close();
});

test("search: a time in the URL is preserved even if it falls in the hour that repeats when summer time ends", async () => {
  mock.query = answer(ndjson({ line: "x" }));
  const to = "2026-10-25T01:30:00.000Z"; // The second 02:30 of that night in Berlin.
  const w = await Watched.open(browser, `${home}?q=&from=2026-10-24T00:00:00Z&to=${to}`);
  await w.text("#count", /^1 line$/);
  await w.ask("again");
  await w.text("#count", /^1 line$/);
  for (const before of [0, 1])
    assert.equal(mock.last("query", before).get("to"), to.replace(".000Z", ".999Z"));
  await w.close();
});

test("search: every control has an accessible name", async () => {
  const w = await Watched.open(browser, home);
  await w.page.locator("#range").selectOption("absolute");
  for (const label of [
    "Search",
    "Match case",
    "Time",
    "From",
    "To",
  ]) {
    assert.equal(
      await w.page
        .getByLabel(label, { exact: label === "To" })
        .first()
        .isVisible(),
      true,
      label,
    );
  }
  const nameless = await w.page.evaluate(() =>
    [...document.querySelectorAll<HTMLInputElement>("input, select")]
      .filter((e) => !e.labels?.length && !e.ariaLabel)
      .map((e) => e.id),
  );
  assert.deepEqual(nameless, []);
  await w.close();
});

test("search: a new search replaces an earlier one that is still running", async () => {
  let slow: ServerResponse | undefined;
  mock.query = async (p, res) => {
    if (p.get("q") === "slow") await write((slow = ok(res)), ndjson({ line: "slow 1" }));
    else ok(res).end(ndjson({ line: "quick" }));
  };
  const w = await Watched.open(browser, home);
  await w.ask("slow");
  await w.text(".row .line", /slow 1/);
  await w.ask("quick");
  await w.text("#count", /^1 line$/);
  await w.text(".row .line", /^quick$/);
  slow!.end(ndjson({ line: "slow 2" }));
  assert.deepEqual(await w.lines(), ["quick"]);
  await w.close();
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`search: nothing is wider than the window on a desktop or a phone (${colorScheme})`, async () => {
    const lines = Array.from({ length: 60 }, (_, i) => ({
      ...sample[i % 3]!,
      time: new Date(Date.UTC(2026, 10, 21, 3, 4, i, i * 7)).toISOString(),
    }));
    mock.query = answer(
      ...lines.map(ndjson),
      ndjson({ line: "evil\u202etxt \u001b[31m", topic: "a-topic-with-a-long-name" }),
    );
    for (const [name, width, height] of [
      ["desk", 1280, 800],
      ["hand", 390, 800],
    ] as const) {
      const w = await Watched.open(browser, home + "?q=l&window=1h", {
        colorScheme,
        viewport: { width, height },
      });
      await w.text("#count", /^61 lines$/);
      await w.page.locator(".row .line").nth(1).click();
      await w.page.locator(".panel").waitFor();
      const wide = await w.page.evaluate(() => document.documentElement.scrollWidth);
      assert.ok(wide <= width, `${wide} in a window of ${width}`);
      await w.screenshot(`${name}-${colorScheme}`);
      await w.close();
    }
  });
}

test("search: a hint is translated, and is announced to screen readers with less urgency than an error", async () => {
  mock.holds(...sample);
  mock.reasons = [{ code: "any_case", text: "a case-insensitive search would find matches" }];
  const w = await Watched.open(browser, home + "?q=DECLINED", { locale: "zh-CN" });
  await w.text("#notices [role=status] .note", /^忽略大小写则有匹配的行忽略大小写$/);
  mock.reasons = [];
  assert.equal(await w.page.locator("[role=alert] .note").count(), 0);
  await w.page.goto(home + "?window=2h");
  await w.text("#notices [role=alert] .error", /^此链接中的 window=2h 无效/);
  await w.close();
});

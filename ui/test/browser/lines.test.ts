// Tests how log lines are displayed.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ServerResponse } from "node:http";
import { ndjson, ok } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock, sample } from "./page.ts";

const answer =
  (...lines: string[]) =>
  (_p: URLSearchParams, res: ServerResponse) =>
    void ok(res).end(lines.join(""));

test("lines: the UI opens with the newest lines, showing their local time, topic and text", async () => {
  mock.holds(...sample.map((r, i) => ({ ...r, time: `2026-07-21T22:04:05.00${i}Z` })));
  const w = await Watched.open(browser, home);
  await w.text("#count", /^3 lines$/);
  const first = w.page.locator(".row").first();
  // The time is shown in Berlin summer time.
  assert.equal(await first.locator(".time").textContent(), "2026-07-22 00:04:05.000");
  assert.equal(await first.locator(".topic").textContent(), "web");
  assert.deepEqual(await w.lines(), [sample[0]!.line, "card declined level=error component=pay order=81723 attempt=2", sample[2]!.line]);
  assert.deepEqual([mock.last().get("q"), mock.last().get("order")], ["", "desc"]);
  assert.equal(await w.page.locator("#notices .notice").count(), 0);
  assert.equal(await w.page.locator("h1").count(), 1, "what was drawn before the program is part of the bar");
  await w.close();
});

test("lines: every occurrence of a literal search term is highlighted", async () => {
  mock.query = answer(ndjson({ line: "a.c abc a.c" }), ndjson({ line: "x".repeat(800) + "a.c" }));
  const w = await Watched.open(browser, home);
  await w.ask("a.c");
  await w.text("#count", /^2 lines$/);
  assert.deepEqual(await w.marks(), ["a.c", "a.c", "a.c"]);
  assert.ok(await w.page.locator("mark").last().isVisible());
  const box = (await w.page.locator("mark").last().boundingBox())!;
  assert.ok(box.x + box.width < 1280, "a match far to the right is in sight");
  await w.close();
});

test("lines: a regular expression is sent as a regex query, and its matches are highlighted", async () => {
  mock.query = answer(ndjson({ line: "status=503 status=200 STATUS=404" }));
  const w = await Watched.open(browser, `${home}?regex=true&q=${encodeURIComponent("(?i)status=(?P<code>[45]\\d\\d)")}`);
  await w.text(".row mark", /./);
  assert.deepEqual(await w.marks(), ["status=503", "STATUS=404"]);
  assert.equal(mock.last().get("regex"), "true");
  await w.close();
});

test("lines: a regex that only RE2 supports returns results without highlighting", async () => {
  mock.query = answer(ndjson({ line: "aaa" }));
  const w = await Watched.open(browser, `${home}?regex=true&q=${encodeURIComponent("(?U)a+")}`);
  await w.text("#notices", /not highlighted because browsers do not support/);
  assert.deepEqual(await w.lines(), ["aaa"]);
  assert.deepEqual(await w.marks(), []);
  await w.close();
});

test("lines: a regex that is extremely slow in JavaScript does not hang the UI", async () => {
  mock.query = answer(ndjson({ line: "a".repeat(60) + "b" }));
  const w = await Watched.open(browser, `${home}?regex=true&q=${encodeURIComponent("^(a+)+$")}`);
  await w.text("#notices", /too long/);
  assert.equal((await w.lines()).length, 1);
  await w.close();
});

test("lines: lines are rendered as plain text, whatever they contain", async () => {
  const lines = [
    '<img src=x onerror="window.hit=1">',
    "<script>window.hit=1</script>",
    "javascript:window.hit=1",
    '<a href="javascript:window.hit=1">click</a>',
    "&lt;b&gt;",
    "</div></main>",
  ];
  mock.query = answer(...lines.map((line) => ndjson({ line, topic: line })));
  const w = await Watched.open(browser, home);
  await w.ask('<img src=x onerror="window.hit=1">');
  await w.text("#count", /^6 lines$/);
  assert.deepEqual(await w.lines(), lines);
  for (const row of await w.page.locator(".row .line").all()) await row.click();
  assert.equal(await w.page.locator("#list :is(img, script, a)").count(), 0);
  assert.equal(await w.page.evaluate("window.hit"), undefined);
  assert.deepEqual(await w.marks(), [lines[0]]);
  await w.close();
});

test("lines: bidirectional overrides, control characters and invalid bytes are shown as escapes", async () => {
  mock.query = answer(
    ndjson({ line: "invoice\u202efdp.exe" }),
    ndjson({ line: "\u001b[31mred\u001b[0m\u0000" }),
    ndjson({ line_base64: Buffer.from([0x61, 0xff, 0x62]).toString("base64") }),
    ndjson({ line: "\0".repeat(100_000) + "from\rWindows\r" }),
  );
  const w = await Watched.open(browser, home);
  await w.ask("");
  await w.text("#count", /^4 lines$/);
  assert.deepEqual(await w.lines(), [
    "invoice<U+202E>fdp.exe",
    "red\\0",
    "a\\xffb",
    "\\0{100000}from\\rWindows",
  ]);
  assert.deepEqual(await w.page.locator(".line .named").allTextContents(), [
    "<U+202E>",
    "\\0",
    "\\xff",
    "\\0{100000}",
    "\\r",
  ]);
  await w.close();
});

test("lines: a 1 MiB line is truncated, and the user can reveal more of it step by step", async () => {
  mock.query = answer(ndjson({ line: "x".repeat(1 << 20) }), ndjson({ line: "after" }));
  const w = await Watched.open(browser, home);
  await w.ask("");
  await w.text("#count", /^2 lines$/);
  assert.ok((await w.lines())[0]!.length <= 2048);
  await w.page.locator(".row .line").first().click();
  await w.text(".panel", /the first 32,768.*1,048,576 characters/);
  assert.equal((await w.page.locator(".whole").textContent())!.length, 32768);
  await w.page.getByRole("button", { name: "Show more" }).click();
  assert.equal((await w.page.locator(".whole").textContent())!.length, 65536);
  const panel = (await w.page.locator(".panel").boundingBox())!;
  const next = (await w.page.locator(".row").nth(1).boundingBox())!;
  assert.ok(next.x + next.width <= panel.x, "the next row is beside the panel");
  await w.close();
});

test("lines: opening a long line scrolls to a match that is far from its start", async () => {
  const line = "x".repeat(600_000) + " needle " + "y".repeat(400_000);
  mock.query = answer(ndjson({ line }), ndjson({ line: "a needle" }));
  const w = await Watched.open(browser, home);
  await w.ask("needle");
  await w.text("#count", /^2 lines$/);
  await w.page.keyboard.press("ArrowDown"); // Moves the focus from the search box to the rows.
  await w.page.keyboard.press("Enter");
  await w.text(".panel", /showing 599,802 to 632,569/);
  assert.equal(await w.page.locator(".whole mark").textContent(), "needle");
  await w.page.getByRole("button", { name: "Show from the start" }).click();
  await w.text(".panel", /showing the first 32,768/);
  await w.close();
});

test("lines: a search can ignore case and can be inverted", async () => {
  mock.holds({ line: "Error a.c" }, { line: "an error" }, { line: "tea" });
  const w = await Watched.open(browser, home);
  await w.ask("ERROR");
  await w.text(".row mark", /./);
  assert.deepEqual(await w.marks(), ["Error", "error"]);
  await w.page.goto(home + "?q=ERROR&i=true");
  await w.page.locator(".chip summary").click();
  await w.page.getByRole("button", { name: "Invert: -“ERROR”" }).click();
  await w.text("#count", /^1 line$/);
  assert.deepEqual(await w.lines(), ["tea"]);
  assert.match(w.page.url(), /i=true&invert=true/);
  await w.close();
});

test("lines: the newest lines are at the bottom by default, and can be moved to the top", async () => {
  mock.holds({ line: "first" }, { line: "second" });
  const w = await Watched.open(browser, home);
  await w.text("#count", /^2 lines$/);
  assert.deepEqual(await w.lines(), ["first", "second"]);
  await w.view("Newest first");
  await w.text(".row .line", /^second$/);
  assert.deepEqual(await w.lines(), ["second", "first"]);
  assert.match(w.page.url(), /order=desc/);
  await w.close();
});

test("lines: the lines surrounding a match can be shown", async () => {
  const at = { time: "2026-11-21T03:04:10.678Z", topic: "web", labels: { host: "web1" } };
  mock.holds(...Array.from({ length: 200 }, (_, i) => ({ ...at, line: `line ${i}` })));
  const w = await Watched.open(browser, home + "?q=150");
  await w.text("#count", /^1 line$/);
  await w.page.locator(".row .line").first().click();
  await w.page.getByRole("button", { name: "Surrounding lines" }).click();
  await w.text(".near:last-child", /line 160/);
  const around = Array.from({ length: 21 }, (_, i) => `line ${140 + i}`);
  assert.deepEqual(await w.lines(), around);
  assert.deepEqual(mock.last().getAll("where"), ["topic=web", "label.host=web1"]);
  const rows = w.page.locator("#list").getByRole("row").filter({ has: w.page.locator(".line") });
  assert.equal(await rows.count(), around.length, "each neighbour is a row of its own");
  assert.equal(await w.page.locator("[role=row] [role=row]").count(), 0);
  await w.page.getByRole("button", { name: "10 more before" }).click();
  await w.text(".near .line", /^line 130$/);
  await w.page.getByRole("button", { name: "All sources" }).click();
  await w.text(".near .line", /^line 140$/);
  assert.deepEqual(mock.last().getAll("where"), []);
  await w.close();
});

test("lines: a large result loads only the visible lines, and loads more when scrolled in either direction", async () => {
  const many = 30_000;
  mock.holds(...Array.from({ length: many }, (_, i) => ({ line: `line ${i} of many` })));
  const w = await Watched.open(browser, home + "?q=of+many");
  await w.text("#count", /^30,000 lines$/);
  await w.page.getByText(`line ${many - 1} of many`, { exact: true }).waitFor();
  assert.ok(Number(mock.last().get("limit")) <= 200, "the first screen is small");
  await w.page.locator("#list").hover();
  const oldest = async () => parseInt((await w.lines())[0]!.slice(5));
  while ((await oldest()) > many - 500) await w.page.mouse.wheel(0, -1000);
  await w.page.locator("#list").focus();
  await w.page.keyboard.press("Home");
  await w.page.getByText("line 0 of many", { exact: true }).waitFor();
  await w.page.keyboard.press("End");
  await w.page.getByText(`line ${many - 1} of many`, { exact: true }).waitFor();
  assert.ok((await w.page.locator(".row").count()) < 120, "only rows in sight are elements");
  await w.close();
});

test("lines: Home shows the first line even if that line has arrived but has not been drawn yet", async () => {
  mock.holds(...Array.from({ length: 400 }, (_, i) => ({ line: `line ${i}` })));
  const w = await Watched.open(browser, home + "?q=line");
  await w.text("#count", /^400 lines$/);
  await w.page.getByText("line 399", { exact: true }).waitFor();
  const respond = mock.query;
  const requested = new Promise<() => unknown>((done) => (mock.query = (...call) => done(() => respond(...call))));
  await w.page.locator("#list").hover();
  await w.page.mouse.wheel(0, -2500);
  const sendOlderLines = await requested;
  const frames = await w.page.evaluateHandle(() => {
    const [request, held] = [window.requestAnimationFrame.bind(window), [] as FrameRequestCallback[]];
    window.requestAnimationFrame = (draw) => held.push(draw);
    return { release: () => void held.map((draw) => (window.requestAnimationFrame = request)(draw)) };
  });
  void sendOlderLines();
  await w.page.getByText("This time range has no earlier lines.").waitFor({ state: "attached" });
  await w.page.locator("#list").press("Home");
  await frames.evaluate((f) => f.release());
  await w.text(".row .line", /^line 0$/);
  await w.close();
});

test("lines: the list can be used with the keyboard alone", async () => {
  mock.query = answer(...sample.map(ndjson));
  const w = await Watched.open(browser, home + "?q=&window=1h");
  await w.text("#count", /^3 lines$/);
  await w.page.locator("#list").focus();
  await w.page.keyboard.press("ArrowDown");
  await w.page.keyboard.press("ArrowDown");
  await w.page.keyboard.press("Enter");
  await w.text("#line .whole", /card declined/);
  assert.equal(await w.page.locator(".row > [aria-expanded=true]").count(), 1);
  await w.page.keyboard.press("Enter");
  assert.equal(await w.page.locator(".panel").count(), 0);
  await w.page.keyboard.press("/");
  assert.equal(await w.page.evaluate(() => document.activeElement?.id), "q");
  await w.close();
});

test("lines: an expanded line shows a table of its fields, and each field can be added as a column", async () => {
  const line = '{"status":502,"id":1234567890123456789,"user":{"name":"Zo\\u00eb"},"tags":["a","b"]}';
  mock.holds({ line, labels: { host: "web1" } }, { line: 'GET took=5ms, msg="a b"' });
  const w = await Watched.open(browser, home);
  await w.page.locator(".row .line").first().click();
  const rows = w.page.locator(".fields tr");
  await rows.last().waitFor();
  const table = await rows.evaluateAll((all) =>
    all.map((r) => [r.querySelector("th")!.textContent, r.querySelector(".value")!.textContent]),
  );
  assert.deepEqual(table, [
    ["topic", "web"],
    ["host", "web1"],
    ["status", "502"],
    ["id", "1234567890123456789"],
    ["user.name", "Zoë"],
    ["tags", "a"],
    ["tags", "b"],
  ]);
  await rows.nth(3).getByTitle("Show as a column").click();
  await w.text(".row .field", /^1234567890123456789$/);
  await rows.nth(2).getByText("−").click();
  await w.text("#conditions", /^status!=502$/);
  await mock.receives("where", "status!=502");
  assert.match(w.page.url(), /column=id/);
  await w.close();
});

test("lines: an expanded line shows the fields of its log format before the fields that they hide", async () => {
  mock.holds({ line: "statement: update t set user=7 n=2", format_fields: { user: "shop", n: "2" } });
  const w = await Watched.open(browser, home);
  await w.page.locator(".row .line").first().click();
  await w.page.locator(".fields tr").last().waitFor();
  assert.deepEqual(await w.page.locator(".fields :is(th, .value)").allTextContents(), ["topic", "web", "user", "shop", "n", "2", "user", "7"]);
  assert.equal(mock.last().get("format_fields"), "1");
  await w.close();
});

test("lines: a line with thousands of fields renders only the visible ones, and any field can be found", async () => {
  const fields = Array.from({ length: 5000 }, (_, i) => [`field_${i}`, `value ${i}`]);
  mock.holds({ line: JSON.stringify(Object.fromEntries(fields)) });
  const w = await Watched.open(browser, home);
  await w.page.locator(".row .line").click();
  const rows = w.page.locator(".fields tr");
  await rows.getByText("field_3", { exact: true }).waitFor();
  assert.ok((await rows.count()) < 60);
  await w.page.locator(".many").evaluate((box) => box.scrollTo(0, box.scrollHeight));
  await rows.getByText("field_4999", { exact: true }).waitFor();
  assert.ok((await rows.count()) < 60);
  await w.page.getByLabel("Find a field", { exact: true }).fill("field_2345=");
  await w.text(".fields .value", /^value 2345$/);
  await rows.first().getByText("+").click();
  await w.text("#conditions", /^field_2345=/);
  await w.close();
});

test("lines: a link to a line opens with that line highlighted, and the Back button restores the scroll position", async () => {
  mock.holds(...Array.from({ length: 3000 }, (_, i) => ({ line: `line ${i} of many` })));
  const w = await Watched.open(browser, home + "?search=of+many&from=2026-11-01T00:00:00Z");
  await w.text("#count", /^3,000 lines$/);
  await w.page.locator("#list").focus();
  await w.page.keyboard.press("Home");
  await w.page.getByText("line 20 of many", { exact: true }).click();
  const copied = w.page.evaluate(
    () => new Promise<string>((done) => (navigator.clipboard.writeText = async (t) => done(t))),
  );
  await w.page.getByRole("button", { name: "Copy link", exact: true }).click();
  const other = await Watched.open(browser, await copied);
  await other.text('.row > [aria-selected="true"] .line', /^line 20 of many$/);
  assert.ok(await other.page.getByText("line 20 of many", { exact: true }).isVisible());
  await other.close();
  const before = await w.page.evaluate(() => JSON.stringify(history.state));
  await w.page.locator("#list").hover();
  await w.page.mouse.wheel(0, 4000);
  // The scroll position is saved shortly after scrolling stops, and the scroll may take several steps.
  await w.page.waitForFunction(
    (then) => {
      const seen = globalThis as { place?: string };
      const last = seen.place;
      seen.place = JSON.stringify(history.state);
      return seen.place === last && last !== then;
    },
    before,
    { polling: 400 },
  );
  const first = () => w.page.locator(".row .line").first().textContent();
  const was = await first();
  await w.ask("2999");
  await w.text("#count", /^1 line$/);
  mock.asked = [];
  await w.page.goBack();
  await w.text(".row .line", new RegExp(`^${was}$`));
  // The UI must load only one page on each side of the restored position. A further page above could arrive before
  // the scroll position is restored, and would shift the view.
  assert.equal(mock.asked.filter((a) => a.path === "/store/query").length, 2);
  await w.close();
});

test("lines: a selection of several rows is copied verbatim, even if some of the rows are off screen", async () => {
  mock.holds(...Array.from({ length: 400 }, (_, i) => ({ line: `\u001b[31mline\u001b[0m ${i}` })));
  const w = await Watched.open(browser, home + "?q=&window=1h");
  await w.text("#count", /^400 lines$/);
  const box = async (text: string) => (await w.page.getByText(text, { exact: true }).boundingBox())!;
  const [from, to] = [await box("line 385"), await box("line 390")];
  await w.page.mouse.move(from.x + 10, from.y + 11);
  await w.page.mouse.down();
  await w.page.mouse.move(to.x + 30, to.y + 11, { steps: 5 });
  await w.page.waitForFunction(() => getSelection()?.toString().includes("389"));
  await w.page.mouse.up();
  await w.page.mouse.wheel(0, -3000);
  await w.page.getByText("line 260", { exact: true }).waitFor();
  const copied = await w.page.evaluate(() => {
    const clipboardData = new DataTransfer();
    const e = new ClipboardEvent("copy", { clipboardData, bubbles: true });
    document.querySelector("#list")!.dispatchEvent(e);
    return clipboardData.getData("text/plain");
  });
  const lines = Array.from({ length: 6 }, (_, i) => `\u001b[31mline\u001b[0m ${385 + i}\n`);
  assert.equal(copied, lines.join(""));
  assert.equal(await w.page.locator(".panel").count(), 0, "selecting opens nothing");
  await w.close();
});

test("lines: each row reports its number to screen readers, although only visible rows are rendered", async () => {
  mock.holds(...Array.from({ length: 100 }, (_, i) => ({ line: `line ${i + 1}` })));
  const w = await Watched.open(browser, home + "?q=");
  await w.text('#list[aria-rowcount="100"] [role=row][aria-rowindex="100"] .line', /^line 100$/);
  await w.text('[aria-rowindex="90"] .line', /^line 90$/);
  await w.close();
});

test("lines: the list begins with a whole row at any window height, and when lines arrive", async () => {
  const trace = "failed\njava.lang.IllegalStateException: no tea\n\tat shop.Pot.pour(Pot.java:7)";
  let out: ServerResponse | undefined;
  mock.stream = (_p, res) => void (out = ok(res)).write(Array.from({ length: 100 }, (_, i) => ndjson({ line: i % 3 ? `line ${i}` : trace })).join(""));
  const w = await Watched.open(browser, home + "?q=&live=true");
  const showsWholeRows = (last: string) =>
    w.page.waitForFunction((text) => {
      const list = document.querySelector("#list")?.getBoundingClientRect();
      const rows = [...document.querySelectorAll(".row")];
      const isWhole = rows.some((row) => Math.abs(row.getBoundingClientRect().top - list!.top) < 1);
      return isWhole && rows.at(-1)!.textContent.includes(text) && rows.at(-1)!.getBoundingClientRect().bottom <= list!.bottom;
    }, last);
  await w.text("#count", /^100 lines$/);
  for (const [width, height] of [[1366, 768], [1366, 759], [390, 844], [390, 831]] as const) {
    await w.page.setViewportSize({ width, height });
    await showsWholeRows("no tea");
  }
  out!.write(ndjson({ line: "the newest line" }));
  await showsWholeRows("the newest line");
  await w.close();
});

// Tests the filter chips and the sidebar of fields that creates them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { json } from "../mock.ts";
import { Watched } from "./chromium.ts";
import { browser, home, mock } from "./page.ts";

const status = [
  { value: "200", lines: 700 },
  { value: "<b>502", lines: 100 },
];
function answerFields(): void {
  const host = { name: "host", lines: 1000, values: [{ value: "web1", lines: 900 }, { value: "web2", lines: 100 }] };
  const fields = [{ name: "status", lines: 800, values: status }, host];
  const counted = [{ value: "200", lines: 80_000 }, { value: "<b>502", lines: 12_345 }];
  mock.fields = (p, res) =>
    ["host", "status"].includes(p.get("name")!)
      ? json(res, { name: p.get("name"), values: p.get("name") === "host" ? host.values : counted, none: 0, total: 92_345 })
      : json(res, { fields, sample: { lines: 1000, of: 1000 } });
}

test("side: a field in the sidebar shows estimates until it is counted, and each value can be included in or excluded from the search", async () => {
  answerFields();
  const w = await Watched.open(browser, `${home}?q=tea`);
  const side = w.page.getByRole("complementary", { name: "Fields" });
  await side.getByText("web1").waitFor();
  await w.text("#side", /^status200~88 %/);
  await side.getByRole("button", { name: "Count all lines" }).first().click();
  await w.text("#side", /<b>50212,345/);
  await side.getByRole("button", { name: "Only status=200" }).hover();
  await side.getByRole("button", { name: "Exclude status=200" }).click();
  await w.text("#conditions", /^status!=200$/);
  await side.getByRole("button", { name: "Only status=<b>502" }).click();
  await w.text("#conditions", /^status!=200status=<b>502$/);
  const asked = new URL(w.page.url()).searchParams;
  assert.deepEqual([asked.get("q"), ...asked.getAll("where")], ["tea", "status!=200", "status=<b>502"]);
  await w.view("Fields");
  assert.equal(await side.count(), 0);
  await w.page.reload();
  await w.text("#count", /./);
  assert.equal(await side.count(), 0, "the choice is kept");
  await w.close();
});

test("side: the sidebar is a single tab stop with arrow-key navigation, and is an overlay on a phone", async () => {
  answerFields();
  const w = await Watched.open(browser, home);
  const side = w.page.locator("#side");
  await side.getByText("web1").waitFor();
  assert.equal(await side.locator('[tabindex="0"]').count(), 1);
  await side.locator('[tabindex="0"]').focus();
  await w.page.keyboard.press("ArrowDown");
  await w.page.keyboard.press("Enter");
  await side.getByRole("button", { name: "Only status=200" }).waitFor({ state: "detached" });
  await w.page.keyboard.press("ArrowDown"); // This is the button that adds a column.
  await w.page.keyboard.press("ArrowDown");
  await w.text("#side :focus", /^host$/);
  await w.page.keyboard.press("ArrowDown");
  await w.page.keyboard.press("Enter");
  await w.text("#conditions", /^host=web1$/);
  await w.close();

  const phone = await Watched.open(browser, home, { viewport: { width: 390, height: 780 } });
  await phone.text("#count", /./);
  assert.equal(await phone.page.locator("#side").count(), 0);
  await phone.page.getByRole("button", { name: "Fields" }).click();
  await phone.page.locator("#side summary", { hasText: "host" }).click();
  await phone.page.getByRole("button", { name: "Only host=web1" }).click();
  await phone.text("#conditions", /^host=web1$/);
  await phone.page.locator("#side").waitFor({ state: "detached" });
  await phone.close();
});

// The fields of a Kubernetes cluster with many services and all six levels.
function answerPods(): void {
  const field = (name: string, ...values: string[]) =>
    ({ name, lines: 60 * values.length, values: values.map((value) => ({ value, lines: 60 })) });
  const services = [..."abcdefghijkl"].map((letter) => `${letter}-api`);
  const fields = [
    field("app", ...services), field("host", "127.0.0.1"), field("method", "GET", "POST"), field("stream", "stdout"),
    field("level", "trace", "debug", "info", "warn", "error", "fatal"), field("zone", "eu-1"),
    field("k8s.pod.name", ...services.map((name) => `${name}-6d5f8b7c9-k2xq7`)), field("namespace", "shop", "search"),
  ];
  mock.fields = (p, res) => {
    const named = [...fields, field("service_name", ...services)].find((f) => f.name === p.get("name"));
    json(res, named ? { ...named, total: named.lines } : { fields, sample: { lines: 1000, of: 1000 } });
  };
  // The newest lines all come from one zone, but older lines come from another.
  mock.others.set("/store/labels", (_p, res) => json(res, { labels: [{ name: "zone", values: 2 }, { name: "rack", values: 1 }] }));
}

const listed = (w: Watched) => w.page.locator("#side summary").evaluateAll((all) => all.map((e) => e.firstChild!.textContent));

test("side: the sidebar offers namespace and pod first, and omits fields that have one value or repeat the services", async () => {
  answerPods();
  const w = await Watched.open(browser, home, { viewport: { width: 1280, height: 570 } });
  await w.text("#side", /^servicea-api.*All 6 fields$/);
  assert.deepEqual(await listed(w), ["service", "level", "namespace", "k8s.pod.name"]);
  await w.page.getByRole("button", { name: "All 6 fields" }).click();
  await w.text("#side", /zone/);
  assert.deepEqual((await listed(w)).slice(4), ["method", "zone"]);
  const row = w.page.locator("#side .value").first();
  const [count, bar] = [await row.locator(".counted").boundingBox(), await row.locator(".share").boundingBox()];
  assert.ok(bar!.x >= count!.x + count!.width, "the bar is beside the text");
  await w.page.getByLabel("Find a field or value").fill("stream");
  await w.text("#side summary", /^stream/);
  await w.close();
});

test("side: a field with one value is listed while the user filters by it or shows it as a column", async () => {
  answerPods();
  const w = await Watched.open(browser, `${home}?where=host=127.0.0.1&where=stream!=stderr&column=zone`);
  await w.text("#side", /^servicea-api.*method/);
  assert.deepEqual(await listed(w), ["service", "level", "namespace", "k8s.pod.name", "host", "method", "stream", "zone"]);
  await w.close();
});

test("side: a field called service never shares its heading with the list of services", async () => {
  let derived = ["api"];
  const field = (name: string, values: string[]) => ({ name, lines: 60 * values.length, total: 120, values: values.map((value) => ({ value, lines: 60 })) });
  mock.fields = (p, res) => {
    const own = field("service", ["api", "db"]);
    json(res, p.has("name") ? (p.get("name") === "service" ? own : field("service_name", derived)) : { fields: [own], sample: { lines: 1000, of: 1000 } });
  };
  const w = await Watched.open(browser, `${home}?where=service=api`);
  await w.text("#side", /^serviceapi60db60/);
  assert.deepEqual(await listed(w), ["service"]);

  derived = ["gateway", "worker"]; // Here, the field names the services that these two have called.
  await w.page.goto(`${home}?q=called`);
  await w.text("#side", /gateway.*api/);
  assert.deepEqual(await listed(w), ["service_name", "service"]);
  await w.page.getByLabel("Find a field or value").fill("serv");
  await w.page.locator("#side [role=status]").waitFor({ state: "attached" });
  assert.deepEqual(await listed(w), ["service_name", "service"]);
  await w.close();
});

test("chips: a filter chip can be edited, inverted, disabled and removed", async () => {
  const w = await Watched.open(browser, `${home}?q=&where=host=web1&not=healthcheck`);
  const asked = (part: string) => w.page.waitForURL((url) => url.search.includes(part));
  const choose = async (chip: string, choice: RegExp) => {
    await w.page.locator(".chip summary", { hasText: chip }).click();
    await w.page.getByRole("button", { name: choice }).click();
  };
  await choose("host=web1", /^Invert: host!=web1$/);
  await w.text("#conditions", /^host!=web1/);
  await asked("&where=host%21%3Dweb1&not=healthcheck&");
  await choose("host!=web1", /^Disable$/);
  await asked("?q=&not=healthcheck&off=where+host%21%3Dweb1");
  await w.page.locator(".chip summary", { hasText: "healthcheck" }).click();
  await w.page.getByLabel("Condition", { exact: true }).last().fill("timeout");
  await w.page.keyboard.press("Enter");
  await choose("-timeout", /^Invert: \+timeout$/);
  await asked("&and=timeout&");
  await w.page.getByRole("button", { name: "Remove +timeout" }).click();
  await asked("?q=&off=where+host%21%3Dweb1");
  await w.close();
});

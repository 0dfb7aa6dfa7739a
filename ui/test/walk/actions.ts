// Defines the actions of the random walk. An action records a step unless it finds nothing to act on.

import type { ElementHandle } from "playwright-core";
import type { Observed } from "./inspect.ts";
import type { Walker } from "./walker.ts";

type Action = (walker: Walker) => Promise<unknown>;

const searches = ["", "", "failed", "level=error", "level>=warn", "status>=500", "took_ms>100", "-level:info", "jammed OR route", '"lying by"', "/fail(ed)?/", "包裹", "level:", "(", "no-such-word"];
const inputs = ["", "0", "3", "-1", "10m", "level", "service", "status>=500", "took_ms", "stroll", "yesterday 9:00", "ü <i>"];
const listKeys = "c c Enter ArrowUp ArrowDown PageUp PageDown Home End w r".split(" ");
const keys = [...listKeys, ..."/ Enter Escape Escape Tab Tab Shift+Tab j k l l p n v d b h m a s ? + -".split(" ")];
const sizes = [[1366, 768], [1366, 768], [1920, 1080], [900, 700], [390, 844], [844, 390]] as const;
const starts = ["", "", "?search=level%3Derror", "?search=level%3E%3Dwarn&column=status", "?q=&live=true"];

const on = (selector: string, act: (walker: Walker, element: ElementHandle<HTMLElement>, name: string) => Promise<unknown>): Action => async (walker) => {
  const control = await walker.choose(selector);
  if (control) await act(walker, control.element, control.name);
};

const click = (selector: string) => on(selector, (walker, element, name) => {
  walker.record(`Click ${name}`);
  return element.click({ force: true, noWaitAfter: true });
});

const press = (choices: readonly string[]): Action => (walker) => {
  const key = walker.random.pick(choices);
  walker.record(`Press ${key}`);
  return walker.page.keyboard.press(key);
};

const pressInList = on("#list", async (walker, list) => {
  await list.focus();
  await press(listKeys)(walker);
});

const search = on("#q", async (walker, box) => {
  const text = walker.random.pick(searches);
  walker.record(`Search for '${text}'`);
  await box.fill(text, { force: true });
  await walker.page.keyboard.press("Enter");
});

const type = on("input:is([type=text], [type=search], :not([type])):not(#q), textarea", async (walker, field, name) => {
  const text = /notify|receiver/i.test(name) ? walker.receiver : walker.random.pick(inputs);
  const submits = walker.random.chance(60);
  walker.record(`Type '${text}'${submits ? " and Enter" : ""} into ${name}`);
  await field.fill(text, { force: true });
  if (submits) await walker.page.keyboard.press("Enter");
});

const select = on("select", async (walker, element, name) => {
  const value = walker.random.pick(await element.evaluate((e) => [...e.querySelectorAll("option")].map((option) => option.value)));
  walker.record(`Select '${value}' from ${name}`);
  await element.selectOption(value, { force: true });
});

const scrollOrDrag = on("#list, .tab, .chart", async (walker, element, name) => {
  const { random, page } = walker;
  const box = await element.boundingBox();
  if (!box) return;
  const moveAcross = (steps: number) => page.mouse.move(box.x + random.below(box.width), box.y + box.height / 2, { steps });
  const distance = random.pick([-4000, -400, 400, 4000, 0, 0]);
  walker.record(distance ? `Scroll ${name} by ${distance} px` : `Drag across ${name}`);
  await moveAcross(1);
  if (distance) return page.mouse.wheel(0, distance);
  await page.mouse.down();
  await moveAcross(2);
  await page.mouse.up();
});

const travel: Action = (walker) => {
  const isBack = walker.random.chance(70);
  walker.record(isBack ? "Go back" : "Go forward");
  return walker.page.evaluate((back) => {
    const { canGoBack } = Reflect.get(window, "navigation") as { canGoBack: boolean };
    if (!back) history.forward();
    else if (canGoBack) history.back();
  }, isBack);
};

const resize: Action = (walker) => {
  const [width, height] = walker.random.pick(sizes);
  walker.record(`Resize the window to ${width} by ${height}`);
  return walker.page.setViewportSize({ width, height });
};

const reload: Action = (walker) => {
  walker.record("Reload");
  return walker.reliably(() => walker.checkReload());
};

export const restart: Action = (walker) => {
  const start = walker.random.pick(starts);
  walker.record(`Start again at '${start}'`);
  return walker.page.goto(walker.home + start);
};

// Sharing a line takes several clicks, which would rarely occur in the right order by chance.
const share: Action = async (walker) => {
  const { page, random } = walker;
  const button = (name: RegExp) => page.locator("#line").getByRole("button", { name });
  if (!(await page.locator("#line").isVisible())) {
    const row = await walker.choose("#list .time");
    if (!row) return;
    await row.element.click({ force: true });
  }
  const withContext = random.chance(50);
  if (withContext) await button(/Surrounding lines|前后的行/).click({ force: true });
  if (withContext && page.viewportSize()!.width <= 720) await page.locator("#list").press("Enter"); // A phone has closed the panel.
  await page.evaluate(() => void (navigator.clipboard.writeText = async (text) => void (document.body.dataset.copied = text)));
  await button(/Copy link|复制链接/).click({ force: true });
  const link = await page.locator("body").getAttribute("data-copied");
  if (!link?.startsWith(walker.home)) return;
  walker.record(`Copy the link to a line${withContext ? " after clicking Surrounding lines" : ""}, and open it`);
  await walker.reliably(() => walker.checkLink(link));
};

const weighted = (all: [weight: number, action: Action][]) => all.flatMap(([weight, action]) => Array<Action>(weight).fill(action));

const anywhere = weighted([
  [34, click("button, summary, a[href], input[type=checkbox], input[type=radio]")],
  [8, click("#list .one, .tab tbody tr, .chart")],
  [18, press(keys)],
  [7, search],
  [7, type],
  [4, select],
  [2, click("#live")],
  [5, scrollOrDrag],
  [5, travel],
  [3, resize],
  [2, reload],
  [2, restart],
]);

// States deep in the list are rare in an even walk, so these actions get a share of their own.
const reading = weighted([[6, click("#list .one")], [5, click("#line button, #line .id-link, #list button")], [6, pressInList], [3, scrollOrDrag], [1, share]]);

export function chooseAction({ random }: Walker, { dialog }: Observed): Action {
  if (dialog) return random.chance(15) ? press(["Escape"]) : random.pick(anywhere);
  return random.pick(random.chance(35) ? reading : anywhere);
}

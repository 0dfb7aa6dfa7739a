// A person at the page, who has a mouse, only the keyboard, or a phone, and reads English or Chinese. Clicks are counted.
// Jobs name the page's texts in English, as its code does.

import assert from "node:assert/strict";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import type { Language } from "../../../src/words/words.ts";
import "../../../src/words/panels_zh.ts";
import { zh } from "../../../src/words/zh.ts";
import { Watched } from "../chromium.ts";
import { invent } from "./picture.ts";

export type Way = "mouse" | "keyboard" | "phone";

const tabsMost = 30; // nobody presses the key more often
const phone: BrowserContextOptions = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true };
const desk: BrowserContextOptions = { viewport: { width: 1100, height: 768 } };
const chinese: BrowserContextOptions = { locale: "zh-CN", colorScheme: "dark" };

type Values = Record<string, string | number>;

const filled = (text: string, values: Values) => text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? ".+"));

export class Person {
  clicks = 0;
  private constructor(
    readonly way: Way,
    readonly language: Language,
    readonly watched: Watched,
  ) {}

  // Who reads Chinese also has the dark theme.
  static async at(browser: Browser, address: string, way: Way, language: Language = "en"): Promise<Person> {
    const watched = await Watched.open(browser, address, { ...(way === "phone" ? phone : desk), ...(language === "zh" && chinese) });
    await watched.text("#count", /\d/);
    await watched.page.waitForFunction(() => {
      const { scrollHeight, clientHeight, scrollTop } = document.querySelector("#list") ?? document.body; // other tabs have none
      return scrollHeight - clientHeight - scrollTop < 1; // the newest lines are in sight
    });
    await invent(watched.page);
    return new Person(way, language, watched);
  }

  get page(): Page {
    return this.watched.page;
  }

  // A text of the page in the person's language.
  t(english: string, values: Values = {}): string {
    return filled(this.translated(english), values);
  }
  // The same as a regular expression. So are the values; a missing one matches anything.
  like(english: string, values: Values = {}): string {
    return filled(this.translated(english).replace(/[\\^$.*+?()[\]|]/g, "\\$&"), values);
  }
  private translated(english: string): string {
    assert.ok(english in zh, `the page has no text "${english}"`);
    return this.language === "zh" ? zh[english]! : english;
  }

  // Waits until an element holds this text, and returns all of its text.
  reads(selector: string, english: string, values: Values = {}): Promise<string> {
    return this.watched.text(selector, new RegExp(this.like(english, values)));
  }
  // Waits until the page says that this many lines match, or any final number, and returns it.
  async counts(lines?: number): Promise<number> {
    const said = lines === 1 ? this.like("1 line") : this.like("{n} lines", { n: lines?.toLocaleString("en") ?? "[\\d,]+" });
    return parseInt((await this.watched.text("#count", new RegExp(`^${said}$`))).replaceAll(",", ""));
  }

  button(name: string | RegExp, values?: Values): Locator {
    return this.page.getByRole("button", typeof name === "string" ? { name: this.t(name, values), exact: true } : { name });
  }

  // On a phone, a control of the bar that is folded away costs one more click.
  async click(what: Locator): Promise<void> {
    const folded = this.page.locator("#search.folded :is(#range, #query, #live, .tools button)");
    if (this.way === "phone" && (await folded.and(what).count()) > 0) await this.click(this.page.locator("#fold"));
    this.clicks++;
    if (this.way === "phone") await what.tap();
    else await what.click();
  }

  async clickAt(x: number, y: number): Promise<void> {
    this.clicks++;
    if (this.way === "phone") await this.page.touchscreen.tap(x, y);
    else await this.page.mouse.click(x, y);
  }

  async press(...keys: string[]): Promise<void> {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  async type(text: string): Promise<void> {
    await this.page.keyboard.type(text);
    await this.press("Enter");
  }

  // By the Tab key, with Shift if it lies before the focus; within a toolbar by arrows.
  async reach(what: Locator): Promise<void> {
    for (let i = 0; i < tabsMost; i++) {
      const key = await what.evaluate(keyTowards);
      if (!key) return;
      await this.press(key);
    }
    assert.fail(`${String(what)} is not reached by ${tabsMost} presses of Tab`);
  }

  // Clicks it, or reaches it by keyboard and presses the space bar.
  async use(what: Locator): Promise<void> {
    if (this.way !== "keyboard") return this.click(what);
    await this.reach(what);
    await this.press("Space");
  }
}

// Runs in the page.
function keyTowards(goal: Element): string | undefined {
  const at = document.activeElement ?? document.body;
  if (at === goal) return undefined;
  const isBefore = at !== document.body && (goal.compareDocumentPosition(at) & Node.DOCUMENT_POSITION_FOLLOWING) !== 0;
  if (goal.closest("[role=toolbar]")?.contains(at) && at.matches("button")) return isBefore ? "ArrowLeft" : "ArrowRight";
  return isBefore ? "Shift+Tab" : "Tab";
}

// A person at the page, who has a mouse, only the keyboard, or a phone. Clicks are counted.

import assert from "node:assert/strict";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { Watched } from "../chromium.ts";
import { invent } from "./picture.ts";

export type Way = "mouse" | "keyboard" | "phone";

const tabsMost = 30; // nobody presses the key more often
const phone: BrowserContextOptions = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true };
const desk: BrowserContextOptions = { viewport: { width: 1100, height: 640 } };

export class Person {
  clicks = 0;
  private constructor(
    readonly way: Way,
    readonly watched: Watched,
  ) {}

  static async at(browser: Browser, address: string, way: Way): Promise<Person> {
    const watched = await Watched.open(browser, address, way === "phone" ? phone : desk);
    await watched.text("#count", /\d/);
    await watched.page.waitForFunction(() => {
      const { scrollHeight, clientHeight, scrollTop } = document.querySelector("#list")!;
      return scrollHeight - clientHeight - scrollTop < 1; // the newest lines are in sight
    });
    await invent(watched.page);
    return new Person(way, watched);
  }

  get page(): Page {
    return this.watched.page;
  }
  button(name: string | RegExp): Locator {
    return this.page.getByRole("button", { name });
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

  // By the Tab key.
  async reach(what: Locator): Promise<void> {
    for (let i = 0; i < tabsMost; i++) {
      if (await what.evaluate((e) => e === document.activeElement)) return;
      await this.press("Tab");
    }
    assert.fail(`${String(what)} is not reached by ${tabsMost} presses of Tab`);
  }
}

// Checks screens of the web UI with axe-core.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type axe from "axe-core";
import type { Watched } from "./chromium.ts";

const source = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

// These rules run in addition to axe-core's default rules. No rule is disabled.
const allRules: axe.RunOptions = { rules: { "label-content-name-mismatch": { enabled: true }, "target-size": { enabled: true } } };
const colourRules: axe.RunOptions = { runOnly: ["color-contrast", "link-in-text-block"] };

// Collects the violations on several screens, so that one test run reports all of them.
export class Audit {
  private readonly violations: string[] = [];

  constructor(
    private readonly w: Watched,
    private readonly name: string,
    private readonly partsInDark = true, // If false, only whole screens are also checked in the dark theme.
  ) {}

  // Runs all rules in the light theme, and the rules about colours in the dark theme too. To save time, `within` limits
  // the check to the part that differs from the screens that were already checked.
  async check(screen: string, within = "html"): Promise<void> {
    const { page } = this.w;
    // The content security policy would block a script element.
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(source);
    await page.waitForFunction(isSettled);
    for (const [colorScheme, rules] of [["light", allRules], ["dark", colourRules]] as const) {
      if (colorScheme === "dark" && within !== "html" && !this.partsInDark) continue;
      await page.emulateMedia({ colorScheme });
      const found = await page.evaluate(violationsIn, [within, rules] as const);
      this.violations.push(...found.map((one) => `${screen} (${colorScheme}): ${one}`));
      await this.w.screenshot(`${this.name}-${screen.replaceAll(" ", "-")}-${colorScheme}`);
    }
  }

  assertClean(): void {
    assert.ok(this.violations.length === 0, this.violations.join("\n"));
  }
}

// The functions below run in the browser.

// Parts of the UI are dimmed while their data is loading.
function isSettled(): boolean {
  const busy = [...document.querySelectorAll("[aria-busy=true]")];
  return document.getAnimations().length === 0 && !busy.some((e) => e.checkVisibility({ visibilityProperty: true }));
}

async function violationsIn([within, rules]: readonly [string, axe.RunOptions]): Promise<string[]> {
  await new Promise((drawn) => requestAnimationFrame(drawn));
  const injected = (window as unknown as { axe: typeof axe }).axe;
  const { violations } = await injected.run(within, { ...rules, resultTypes: ["violations"], preload: false });
  return violations.flatMap(({ id, nodes }) => {
    const examples = nodes.slice(0, 3).map((n) => `\n    ${n.html.slice(0, 200)}\n    ${n.failureSummary?.split("\n")[1]}`);
    return `${id} in ${nodes.length} elements${examples.join("")}`;
  });
}

// Holds the state of a random walk, controls the network between the page and the node, and checks the invariants.

import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ElementHandle, Page, Request, Route } from "playwright-core";
import type { Watched } from "../browser/chromium.ts";
import { Random } from "../browser/irregular.ts";
import { observe, reachableControls, type Observed } from "./inspect.ts";

const patienceMs = 15_000;
const transitMs = 5000; // The newest lines may not be searchable yet when the page counts them.
const filters = ["q", "and", "not", "where", "regex", "i", "invert", "search", "case", "extract"];

// The node rightly rejects bad input, and the walk itself makes some requests fail. The browser logs both.
export const expectedComplaints = /status of (4\d\d|503)/;

export class Walker {
  readonly random: Random;
  readonly steps: string[] = [];
  readonly faults: string[] = [];
  readonly checks = { rests: 0, counts: 0, reloads: 0, links: 0, dialogs: 0 };
  readonly page: Page;
  private readonly network: Random;
  private readonly uses = new Map<string, number>();
  private delayed = 0; // The number of requests that are being held back.
  private isReliable = false;
  private histogram: { from: string; to: string; requestedAt: number } | undefined;

  // `receiver` is the only address that alerts may notify.
  constructor(
    private readonly watched: Watched,
    readonly home: string,
    readonly receiver: string,
    seed: number,
  ) {
    this.page = watched.page;
    this.random = new Random(seed);
    this.network = new Random(seed + 1_000_003);
  }

  async prepare(): Promise<void> {
    this.page.setDefaultTimeout(2000);
    this.page.setDefaultNavigationTimeout(30_000);
    await this.page.route(/^(?!.*?\/ui\/)/, (route) => this.forward(route).catch(() => {})); // The page may have cancelled the request.
  }

  private async forward(route: Route): Promise<void> {
    const { pathname, searchParams } = new URL(route.request().url());
    if (!this.isAllowed(route.request())) return route.fulfill({ status: 400, body: "The walk does not send this request." });
    if (pathname === "/store/histogram" && searchParams.get("by") === "level" && searchParams.has("progress"))
      this.histogram = { from: searchParams.get("from") ?? "", to: searchParams.get("to") ?? "", requestedAt: Date.now() };
    this.delayed++;
    await sleep(this.network.below(this.network.chance(4) ? 600 : 20));
    this.delayed--;
    const fails = pathname.startsWith("/store/") && !this.isReliable && this.network.chance(1);
    return fails ? route.fulfill({ status: 503, body: "The walk made this request fail." }) : route.continue();
  }

  // The walk may save searches, dashboards and alerts, but nothing that could make the node contact another address.
  private isAllowed(request: Request): boolean {
    const { origin, pathname } = new URL(request.url());
    if (origin !== new URL(this.home).origin) return false;
    if (["GET", "HEAD"].includes(request.method()) || pathname.startsWith("/store/")) return true;
    if (request.method() !== "PUT" || !/^\/documents\/(search|board|alert)\//.test(pathname)) return false;
    const { notify = [] } = request.postDataJSON() as { notify?: string[] };
    return notify.every((address) => address === this.receiver);
  }

  // Runs `act` without making any requests fail.
  async reliably(act: () => Promise<void>): Promise<void> {
    this.isReliable = true;
    await act().finally(() => (this.isReliable = false));
  }

  record(step: string): void {
    this.steps.push(step);
  }

  async report(fault: string): Promise<void> {
    const first = Math.max(0, this.steps.length - 10);
    const recent = this.steps.slice(first).map((step, i) => `  ${first + i + 1}. ${step}`);
    this.faults.push(`Step ${this.steps.length}: ${fault}`);
    console.log([this.faults.at(-1), `  at ${this.page.url()}`, ...recent].join("\n"));
    this.page.setDefaultTimeout(patienceMs);
    await this.watched.screenshot(`walk-${this.steps.length}`);
    this.page.setDefaultTimeout(2000);
  }

  // Chooses an area first, so that long lists do not crowd out other controls, and prefers controls that it has used less.
  async choose(selector: string): Promise<{ element: ElementHandle<HTMLElement>; name: string } | undefined> {
    const found = await this.page.evaluateHandle(reachableControls, selector);
    const all = await found.evaluate((controls) => controls.map(({ name, area }, index) => ({ name: `"${name}" in ${area}`, area, index })));
    if (all.length === 0) return undefined;
    const area = this.random.pick([...new Set(all.map((control) => control.area))]);
    const usesOf = ({ name }: { name: string }) => this.uses.get(name) ?? 0;
    const chosen = [0, 1, 2].map(() => this.random.pick(all.filter((control) => control.area === area))).sort((a, b) => usesOf(a) - usesOf(b))[0]!;
    this.uses.set(chosen.name, usesOf(chosen) + 1);
    return { name: chosen.name, element: await found.evaluateHandle((controls, i) => controls[i]!.element, chosen.index) };
  }

  // Observes the page, and tries again if the browser is between two documents.
  async observe(): Promise<Observed> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.page.evaluate(observe);
      } catch (error) {
        if (attempt === 20) throw error;
        await sleep(100);
      }
    }
  }

  // Waits until a condition has held twice in a row, and returns the last observation even if it never did.
  private async until(holds: (seen: Observed) => boolean, limitMs: number): Promise<Observed> {
    const deadline = Date.now() + limitMs;
    for (let streak = 0; ; await sleep(60)) {
      const seen = await this.observe();
      streak = holds(seen) ? streak + 1 : 0;
      if (streak === 2 || Date.now() > deadline) return seen;
    }
  }

  // Waits for the page to finish its work, and checks the invariants that only hold then.
  async rest(): Promise<Observed> {
    const seen = await this.until((now) => !now.waiting && !now.isBlank && !now.isTooWide && this.delayed === 0, patienceMs);
    this.checks.rests++;
    if (seen.waiting) await this.report(`The page still shows "${seen.waiting}".`);
    if (seen.isBlank) await this.report("The list is blank.");
    if (seen.isTooWide) await this.report("The page is wider than the window.");
    if (seen.state === "done") await this.checkCount(seen.count);
    return seen;
  }

  // The filters come from the address bar. Only the absolute time range is taken from the page's own request.
  private async checkCount(text: string): Promise<void> {
    const shown = text === "no matches" ? 0 : Number(/^([\d,]+) lines?$/.exec(text)?.[1]!.replaceAll(",", ""));
    const address = [...new URL(this.page.url()).searchParams];
    const { from = "", to = "", requestedAt = 0 } = this.histogram ?? {};
    if (Number.isNaN(shown) || ![from, to].every((time) => /^\d{4}-.*Z$/.test(time)) || address.some(([name]) => /^(pattern|sort)/.test(name))) return;
    const countUpTo = async (end: number) => {
      const query = new URLSearchParams([...address.filter(([name]) => filters.includes(name)), ["from", from], ["to", new Date(end).toISOString()]]);
      if (end <= Date.parse(from)) return 0;
      return ((await (await fetch(new URL(`../store/histogram?${query.toString()}`, this.home))).json()) as { total: number }).total;
    };
    const [least, most] = await Promise.all([countUpTo(Math.min(Date.parse(to), requestedAt - transitMs)), countUpTo(Date.parse(to))]);
    this.checks.counts++;
    if ((shown < least || shown > most) && (await this.observe()).count === text) await this.report(`The page counts ${shown} lines, but the API counts ${most}.`);
  }

  async checkReload(): Promise<void> {
    const before = await this.rest();
    await this.page.reload();
    const after = await this.rest();
    if (![before, after].every(({ state = "done" }) => ["done", "live"].includes(state))) return;
    this.checks.reloads++;
    if (!isDeepStrictEqual(before.view, after.view)) await this.report(`A reload changed ${JSON.stringify(before.view)} to ${JSON.stringify(after.view)}.`);
  }

  async checkLink(link: string): Promise<void> {
    await this.page.goto(link);
    const { state } = await this.rest();
    if (state !== "done" || !new URL(link).searchParams.has("line")) return;
    this.checks.links++;
    if (!(await this.until((now) => now.showsSelectedLine, 2000)).showsSelectedLine) await this.report("A link does not show its line.");
  }

  // Checks the invariants that hold after every step. Watched reports exceptions and overlapping rows.
  async checkStep(before: Observed, hasLoaded: () => boolean): Promise<Observed> {
    const after = this.random.chance(10) ? await this.rest() : await this.observe();
    if (after.garbage && after.garbage !== before.garbage) await this.report(`The page shows "${after.garbage}".`);
    if (before.dialog && !after.dialog && !hasLoaded()) {
      this.checks.dialogs++;
      if (!after.hasFocus && !(await this.until((now) => now.hasFocus, 1000)).hasFocus) await this.report(`The focus was lost when "${before.dialog}" closed.`);
    }
    for (const complaint of new Set(this.watched.complaints.splice(0))) if (!expectedComplaints.test(complaint)) await this.report(complaint);
    return after;
  }
}

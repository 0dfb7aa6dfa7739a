// Drives Debian's Firefox and WebKitGTK, which Playwright cannot control. Both accept WebDriver's commands, but Firefox
// receives them through its Marionette protocol, because Debian has no geckodriver.

import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const engines = ["firefox", "webkit"] as const;
export type Engine = (typeof engines)[number];

export const keys = { enter: "\uE007", escape: "\uE00C" };

// Maps Marionette's name for each command to WebDriver's method and path.
const routes = {
  Navigate: ["POST", "/url"],
  ExecuteScript: ["POST", "/execute/sync"],
  PerformActions: ["POST", "/actions"],
  SetWindowRect: ["POST", "/window/rect"],
  TakeScreenshot: ["GET", "/screenshot"],
  DeleteSession: ["DELETE", ""],
} as const;
type Send = (command: keyof typeof routes, parameters?: object) => Promise<unknown>;

const patienceMs = 30_000;

// Repeats `attempt` until it returns a truthy value. An exception counts as a failed attempt.
async function poll<T>(attempt: () => T | Promise<T>, description: string): Promise<NonNullable<T>> {
  let failure = "";
  for (const deadline = Date.now() + patienceMs; Date.now() < deadline; await sleep(100)) {
    try {
      const result = await attempt();
      if (result) return result;
    } catch (error) {
      failure = String(error);
    }
  }
  assert.fail(`Timed out waiting for ${description}. ${failure}`);
}

// Owns a browser's processes and its temporary home directory.
class Processes {
  readonly home = mkdtempSync(join(tmpdir(), "oklog-browser-"));
  private readonly children: ChildProcess[] = [];

  // Each program gets its own process group, so that stop() also ends the program's children.
  async start(program: string, args: string[], variables: Record<string, string> = {}): Promise<ChildProcess> {
    const env = { PATH: process.env.PATH, HOME: this.home, LANG: "C", ...variables };
    const child = spawn(program, args, { env, detached: true, stdio: ["ignore", "pipe", "ignore"] });
    await once(child, "spawn").catch(() => assert.fail(`Cannot run ${program}. Run scripts/install-dependencies real to install it.`));
    child.stdout.resume();
    this.children.unshift(child);
    return child;
  }

  async stop(): Promise<void> {
    for (const child of this.children) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      process.kill(-child.pid!, "SIGTERM");
      await once(child, "exit");
    }
    rmSync(this.home, { recursive: true, force: true, maxRetries: 10 });
  }
}

async function startFirefox(processes: Processes): Promise<Send> {
  // Without DNS, Firefox cannot contact its vendor's services.
  const preferences = { "marionette.port": 0, "network.dns.disabled": true, "network.proxy.type": 0, "network.captive-portal-service.enabled": false };
  const lines = Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${value});\n`);
  writeFileSync(join(processes.home, "user.js"), lines.join(""));
  await processes.start("firefox-esr", ["--headless", "--marionette", "--no-remote", "--profile", processes.home]);
  const port = await poll(() => Number(readFileSync(join(processes.home, "MarionetteActivePort"), "utf8")), "Firefox to start");
  return marionette(port);
}

// Each Marionette message is JSON, preceded by its length in bytes and a colon. Commands must be sent one at a time.
async function marionette(port: number): Promise<Send> {
  const socket = connect(port, "127.0.0.1").setTimeout(2 * patienceMs, () => socket.destroy());
  const chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  let unread = Buffer.alloc(0);
  const receive = async (): Promise<unknown> => {
    for (;;) {
      const start = unread.indexOf(":") + 1;
      const end = start + parseInt(unread.toString("latin1", 0, start));
      if (end <= unread.length) {
        const message = unread.toString("utf8", start, end);
        unread = unread.subarray(end);
        return JSON.parse(message);
      }
      const chunk = await chunks.next();
      assert.ok(!chunk.done, "Firefox closed the connection.");
      unread = Buffer.concat([unread, chunk.value]);
    }
  };
  let id = 0;
  const send = async (command: string, parameters: object = {}) => {
    const message = JSON.stringify([0, ++id, `WebDriver:${command}`, parameters]);
    socket.write(`${Buffer.byteLength(message)}:${message}`);
    const [, , error, result] = (await receive()) as [number, number, object | null, { value?: unknown } | null];
    assert.ok(!error, `${command}: ${JSON.stringify(error)}`);
    if (command === "DeleteSession") socket.destroy();
    return result?.value;
  };
  await receive(); // Firefox begins with a greeting.
  await send("NewSession");
  return send;
}

async function startWebKit(processes: Processes): Promise<Send> {
  const screen = await processes.start("Xvfb", ["-displayfd", "1", "-screen", "0", "2000x1300x24", "-nolisten", "tcp"]);
  const display = String((await once(screen.stdout!, "data"))[0]).trim();
  const probe = createServer().listen(0, "127.0.0.1"); // The driver cannot report a port that it has chosen itself.
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  await processes.start("WebKitWebDriver", ["--host=127.0.0.1", `--port=${port}`], { DISPLAY: `:${display}`, WEBKIT_DISABLE_COMPOSITING_MODE: "1" });
  const request = async (method: string, path: string, parameters?: object) => {
    const body = method === "POST" ? JSON.stringify(parameters) : undefined;
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body, signal: AbortSignal.timeout(patienceMs) })
      .catch((error: unknown) => assert.fail(`WebKitWebDriver did not respond to ${path}: ${String(error)}`));
    const { value } = (await response.json()) as { value: unknown };
    assert.ok(response.ok, `${path}: ${JSON.stringify(value)}`);
    return value;
  };
  await poll(() => request("GET", "/status"), "WebKitWebDriver to start");
  const { sessionId } = (await request("POST", "/session", { capabilities: {} })) as { sessionId: string };
  return (command, parameters) => request(routes[command][0], `/session/${sessionId}${routes[command][1]}`, parameters);
}

export class Driver {
  private constructor(
    private readonly send: Send,
    private readonly processes: Processes,
  ) {}

  // The browser runs with the language "C", which is not a valid language tag.
  static async start(engine: Engine, width = 1366, height = 768): Promise<Driver> {
    const processes = new Processes();
    try {
      const driver = new Driver(await (engine === "firefox" ? startFirefox : startWebKit)(processes), processes);
      const frame = await driver.evaluate(() => ({ width: outerWidth - innerWidth, height: outerHeight - innerHeight }));
      await driver.send("SetWindowRect", { width: width + frame.width, height: height + frame.height });
      return driver;
    } catch (error) {
      await processes.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    await this.send("DeleteSession").finally(() => this.processes.stop());
  }

  async open(url: string): Promise<void> {
    await this.send("Navigate", { url });
  }

  // Runs a function in the page, and waits for it if it returns a promise.
  async evaluate<Args extends unknown[], T>(script: (...args: Args) => T, ...args: Args): Promise<Awaited<T>> {
    const source = `return (${script.toString()})(...arguments)`;
    return (await this.send("ExecuteScript", { script: source, args })) as Awaited<T>;
  }

  waitFor<Args extends unknown[], T>(script: (...args: Args) => T, ...args: Args): Promise<NonNullable<Awaited<T>>> {
    return poll(() => this.evaluate(script, ...args), script.toString());
  }

  // Waits until the text of one of the selected elements matches.
  async text(selector: string, expected: RegExp): Promise<void> {
    await poll(async () => {
      const texts = await this.evaluate((s) => [...document.querySelectorAll(s)].map((e) => e.textContent), selector);
      return texts.some((text) => expected.test(text)) || assert.fail(`Found ${JSON.stringify(texts).slice(0, 500)}`);
    }, `${selector} to match ${expected}`);
  }

  // Clicks the last uncovered element that matches the selector and contains the text, once it has stopped moving.
  async click(selector: string, text = ""): Promise<void> {
    let previous = "";
    const point = await poll(async () => {
      const found = await this.evaluate(lastClickable, selector, text);
      const isStill = JSON.stringify(found) === previous;
      previous = JSON.stringify(found);
      return isStill ? found : undefined;
    }, `${selector} with the text "${text}"`);
    const actions = [{ type: "pointerMove", ...point }, { type: "pointerDown", button: 0 }, { type: "pointerUp", button: 0 }];
    await this.send("PerformActions", { actions: [{ type: "pointer", id: "mouse", parameters: { pointerType: "mouse" }, actions }] });
  }

  async type(text: string): Promise<void> {
    const actions = [...text].flatMap((value) => [{ type: "keyDown", value }, { type: "keyUp", value }]);
    await this.send("PerformActions", { actions: [{ type: "key", id: "keyboard", actions }] });
  }

  async screenshot(path: string): Promise<void> {
    writeFileSync(path, (await this.send("TakeScreenshot", { full: false })) as string, "base64");
  }
}

// Runs in the page.
function lastClickable(selector: string, text: string): { x: number; y: number } | undefined {
  return [...document.querySelectorAll(selector)].flatMap((element) => {
    const { left, top, width, height } = element.getBoundingClientRect();
    const [x, y] = [Math.round(left + width / 2), Math.round(top + height / 2)];
    return element.textContent.includes(text) && element.contains(document.elementFromPoint(x, y)) ? [{ x, y }] : [];
  }).at(-1);
}

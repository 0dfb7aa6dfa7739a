// Defines the jobs that filter by a field's value, and that exclude noise until only unusual lines remain.

import assert from "node:assert/strict";
import type { Job } from "./job.ts";
import type { Person } from "./person.ts";
import { rare } from "./shop.ts";

// The values may be reordered when their exact counts arrive.
async function chooseCountry(p: Person): Promise<void> {
  await p.click(p.page.locator("#side summary", { hasText: "user.country" }));
  await p.page.locator("#side details", { hasText: "user.country" }).locator(".counted", { hasText: /^[\d,]+$/ }).first().waitFor();
  await p.click(p.button("Only {what}", { what: "user.country=CN" }));
}

export const filterByField: Job = {
  name: "filter by a field's value",
  picture: "field",
  mouse: chooseCountry,
  keyboard: (p) => p.type("user.country=CN"),
  async phone(p) {
    await p.click(p.button("Fields"));
    await chooseCountry(p);
  },
  async sees(p) {
    await p.watched.text(".chips", /^user.country=CN$/);
    await p.counts();
    for (const line of await p.watched.lines()) assert.match(line, / user\.country=CN /);
  },
};

export const leaveOut: Job = {
  name: "exclude noise until only unusual lines remain",
  picture: "unusual",
  async mouse(p) {
    await p.type("level=warn");
    await p.watched.text(".chips", /level=warn/);
    await p.click(p.page.locator(".row .line", { hasText: "slow request" }).last());
    await p.click(p.page.locator(".fields tr", { hasText: "slow request" }).getByTitle(p.t("Exclude lines with this value")));
  },
  keyboard: (p) => p.type('level=warn -"slow request"'),
  async sees(p) {
    await p.counts(1);
    assert.match((await p.watched.lines())[0]!, new RegExp(rare));
  },
};

import assert from "node:assert/strict";
import { test } from "node:test";
import { shortened, shortener } from "../../src/text/short_names.ts";

function shorten(names: string[], width: number): string[] {
  const omittedIn = shortener(names, width);
  return names.map((name) => shortened(name, omittedIn(name)));
}

test("short names: the words that names share are omitted first", () => {
  const services = ["shop-travel-service", "shop-travel2-service", "shop-order-service", "shop-order-other-service", "shop-tea-service", "db"];
  assert.deepEqual(shorten(services, 13), ["shop-travel…", "shop-travel2…", "shop-order…", "…order-other…", "shop-tea…", "db"]);
  const pods = ["shop-cart-5c66d57d58-6mp2b", "shop-cart-5c66d57d58-zxwbn", "shop-payment-b5ccf8557-j4txs"];
  assert.deepEqual(shorten(pods, 18), ["shop-cart…6mp2b", "shop-cart…zxwbn", "shop-payment…j4txs"]);
  assert.deepEqual(shorten(pods, 6), ["…6mp2b", "…zxwbn", "…j4txs"]);
});

test("short names: names without separate words keep the place where they differ", () => {
  assert.deepEqual(shorten(["CustomerAccountReaderService", "CustomerAccountWriterService"], 12), ["Cus…untRead…", "Cus…untWrit…"]);
});

test("short names: random similar names fit the width and remain distinguishable", () => {
  let seed = 11;
  const below = (n: number) => Math.floor(((seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32) * n);
  const words = ["shop", "service", "order", "order2", "other", "a", "0", "1", "verification", "verifications", "5c66d57d58", "k2xq7"];
  for (let round = 0; round < 500; round++) {
    const separator = ["-", "-", ".", ""][below(4)];
    const name = () => Array.from({ length: 1 + below(5) }, () => words[below(words.length)]).join(separator);
    const names = [...new Set(Array.from({ length: 2 + below(30) }, name))];
    const width = 6 + below(15);
    const short = shorten(names, width);
    const context = `${width}: ${names.map((one, i) => `${one} → ${short[i]}`).join("\n")}`;
    assert.equal(new Set(short).size, names.length, context);
    assert.ok(short.every((one, i) => one.length <= width && (names[i]!.length > width || one === names[i])), context);
  }
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { afterService, coresOf, shortener } from "../../src/text/short_names.ts";

function shorten(names: string[], width: number, areServices = false): string[] {
  const shorteningOf = shortener(names, width, areServices ? coresOf(names) : undefined);
  return names.map((name) => {
    const [start, from, to, end] = shorteningOf(name);
    return name.slice(start, from) + (from < to ? "…" : "") + name.slice(to, end);
  });
}

test("short names: services lose the prefix and suffix that they share, unless that makes them ambiguous", () => {
  const services = ["travel", "travel2", "order", "order-other", "tea"].map((name) => `shop-${name}-service`);
  assert.deepEqual(shorten([...services, "db"], 13, true), ["travel", "travel2", "order", "order-other", "tea", "db"]);
  assert.deepEqual(shorten(services, 8, true), ["travel", "travel2", "order", "order-o…", "tea"]);
  assert.deepEqual(shorten([...services, "tea"], 20, true).slice(-2), ["shop-tea-service", "tea"]);
  for (const whole of [["worker-1", "worker-2"], ["shop-cart"], ["nova-api", "nova-compute", "cinder-api", "glance"]]) {
    assert.deepEqual(shorten(whole, 20, true), whole);
  }
});

test("short names: a pod keeps its suffix, and does not repeat its service", () => {
  const pods = ["shop-cart-5c66d57d58-6mp2b", "shop-cart-5c66d57d58-zxwbn", "shop-payment-b5ccf8557-j4txs"];
  assert.deepEqual(shorten(pods, 18), ["shop-cart…6mp2b", "shop-cart…zxwbn", "shop-payment…j4txs"]);
  assert.deepEqual(shorten(pods, 6), ["…6mp2b", "…zxwbn", "…j4txs"]);
  const rest = (pod: string, service: string) => pod.slice(afterService(pod, service));
  assert.deepEqual([rest(pods[0]!, "shop-cart"), rest("prod-redis-0", "redis"), rest("cartography-0", "cart")], ["6mp2b", "0", "cartography-0"]);
});

test("short names: the cut moves to keep the place where names differ", () => {
  assert.deepEqual(shorten(["CustomerAccountReader", "CustomerAccountWriter"], 12), ["Customer…der", "Customer…ter"]);
});

test("short names: random similar names fit the width, and differ unless no single cut can tell them apart", () => {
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
    names.forEach((one, i) => {
      assert.ok(short[i]!.length <= width && (one.length > width || short[i] === one), context);
      const isUnique = (head: number) => names.filter((other) => other.startsWith(one.slice(0, head)) && other.endsWith(one.slice(one.length - width + 1 + head))).length === 1;
      if ([...Array(width).keys()].some(isUnique)) assert.equal(short.filter((other) => other === short[i]).length, 1, context);
    });
  }
});

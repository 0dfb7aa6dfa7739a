// Usage: device_provider.mjs [CERTIFICATE KEY]
//
// Runs npm's OpenID Connect provider with the device flow on a loopback address, and prints its URL. It rotates refresh
// tokens, and revokes the whole grant if one is used twice. The login form accepts any name and password, and a user's
// only group is named after the user.
//
// Each line of standard input is a JSON object that changes `settings`. The reply lists the OAuth requests so far.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import Provider from "oidc-provider";

const settings = {
  seconds: 3600, // The lifetime of an ID token.
  disabled: false, // If this is true, no account exists.
  refresh: true, // If this is false, no refresh token is issued.
  delay: 0, // Each response of the token endpoint is delayed by this many milliseconds.
  device: {}, // These members replace those of the device authorization response.
  tokens: {}, // These members replace those of a successful token response.
  errors: [], // The next token requests fail with these pairs of a status and a body.
};
const requests = [];

const [cert, key] = process.argv.slice(2).map((path) => readFileSync(path));
const server = (cert ? https.createServer({ cert, key }) : http.createServer()).listen(0, "127.0.0.1");
await once(server, "listening");
const url = `${cert ? "https" : "http"}://127.0.0.1:${server.address().port}`;
console.log(url);
console.info = () => {}; // The provider's notices must not be mistaken for replies.

const device = { grant_types: ["urn:ietf:params:oauth:grant-type:device_code", "refresh_token"], response_types: [], redirect_uris: [] };
const provider = new Provider(url, {
  clients: [
    { client_id: "oklog-cli", token_endpoint_auth_method: "none", ...device },
    { client_id: "confidential", client_secret: "secret", ...device },
  ],
  features: { deviceFlow: { enabled: true }, revocation: { enabled: true } },
  ttl: { IdToken: () => settings.seconds },
  claims: { email: ["email", "email_verified"], profile: ["groups"] },
  conformIdTokenClaims: false,
  issueRefreshToken: () => settings.refresh,
  rotateRefreshToken: true,
  findAccount: (_, sub) =>
    settings.disabled ? undefined : { accountId: sub, claims: () => ({ sub, email: `${sub}@example.com`, email_verified: true, groups: [sub] }) },
});
provider.use(async (ctx, next) => {
  const time = Date.now() / 1000;
  if (ctx.path === "/token" && settings.errors.length > 0) [ctx.status, ctx.body] = settings.errors.shift();
  else await next();
  if (ctx.path === "/device/auth" && ctx.status === 200) Object.assign(ctx.body, { interval: 1 }, settings.device);
  if (ctx.path === "/token" && ctx.status === 200) Object.assign(ctx.body, settings.tokens);
  if (["/device/auth", "/token", "/token/revocation"].includes(ctx.path)) {
    requests.push({ path: ctx.path, time, status: ctx.status, form: ctx.oidc?.body ?? {}, authorization: ctx.get("Authorization") });
  }
  if (ctx.path === "/token") await sleep(settings.delay);
});
server.on("request", provider.callback());

for await (const line of createInterface({ input: process.stdin })) {
  Object.assign(settings, JSON.parse(line));
  console.log(JSON.stringify(requests));
}
process.exit();

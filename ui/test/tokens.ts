// Implements token authentication for the mock, which then behaves like a node with an access file.

import type { IncomingMessage, ServerResponse } from "node:http";

export interface Entry {
  name: string;
  may: "watch" | "read" | "write" | "admin";
  topics?: string[];
}

export class Tokens {
  private readonly entries = new Map<string, Entry>();
  private readonly sessions = new Map<string, string>(); // Maps a session cookie to the token that created it.
  private guarded = false;
  byAddress?: Entry; // The identity of clients that send no token.

  add(token: string, entry: Entry): void {
    this.guarded = true;
    this.entries.set(token, entry);
  }
  // Removes a token, which also ends its sessions.
  remove(token: string): void {
    this.entries.delete(token);
  }

  // Returns true if the mock should handle the request. Otherwise, this method has already sent the response.
  admit(path: string, req: IncomingMessage, res: ServerResponse): boolean {
    const shown = req.headers.authorization?.replace("Bearer ", "");
    const cookie = /\boklog=(\w+)/.exec(req.headers.cookie ?? "")?.[1] ?? "";
    const all = !path.startsWith("/-/");
    const needs = changes(path, req) ? ["admin"] : all ? ["read", "admin"] : ["read", "watch", "admin"];
    const others = [this.entries.get(this.sessions.get(cookie) ?? ""), this.byAddress];
    const entry = shown ? this.entries.get(shown) : others.find((e) => e && needs.includes(e.may));
    if (path === "/-/logout") return leave(res, "").end("OK\n") && false;
    if (this.guarded && !entry) {
      const headers = { "WWW-Authenticate": 'Bearer realm="oklog"', "Content-Type": "text/plain", "X-Oklog-Refusal": shown ? "token_unknown" : "token_missing" };
      res.writeHead(401, headers).end(shown ? "the token is not in the access file\n" : "a token is needed\n");
      return false;
    }
    const someTopics = entry?.topics && /^\/(standing|documents(?!\/(search|board)))/.test(path);
    if (entry && (!needs.includes(entry.may) || someTopics)) {
      const why = "your line of the access file does not allow this request, which requires the " + needs.join(", ") + " permission";
      res.writeHead(403, { "Content-Type": "text/plain", "X-Oklog-Refusal": `needs_${needs[0]}` }).end(why + "\n");
      return false;
    }
    if (path !== "/-/login") return true;
    if (req.method === "POST" && shown) {
      const session = `s${this.sessions.size}`;
      this.sessions.set(session, shown);
      leave(res, session);
    }
    const guest = { name: "", may: "admin", topics: "*", ...entry, needs_token: this.guarded };
    res.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(guest));
    return false;
  }
}

function changes(path: string, req: IncomingMessage): boolean {
  return /^.(documents|agents)./.test(path) && req.method !== "GET" && !/^.documents.(_reach|search|board)/.test(path);
}

function leave(res: ServerResponse, value: string): ServerResponse {
  const age = value ? 3600 : 0;
  return res.setHeader("Set-Cookie", `oklog=${value}; Path=/; HttpOnly; SameSite=Strict; Max-Age=${age}`);
}

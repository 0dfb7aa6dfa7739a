// Stores versioned documents in the mock, as a node does, and reports the state of the running alerts and outputs.

import type { IncomingMessage, ServerResponse } from "node:http";

export interface Document {
  name: string;
  version: string;
  author: string;
  written: string;
  document: Record<string, unknown>;
}

export class Documents {
  readonly all = new Map<string, Document>(); // by "alert/NAME"
  private readonly past = new Map<string, (Document & { before: string })[]>(); // Earlier versions, newest first.
  running: object[] = []; // Extra entries for GET /standing, besides those derived from the documents.
  missing: string[] = [];
  supportsHours = true;
  refusal = ""; // The error message with which changes are rejected.
  invalidKey = ""; // The key of the document that this error blames, if any.
  refused?: RegExp; // Matches the "alert/NAME" keys whose changes are rejected. Undefined means all.
  private versions = 0;

  put(kind: string, name: string, document: Record<string, unknown>, author = "ann"): Document {
    const version = `${++this.versions}.01KAHX4ZT00000000000000000`;
    const made = { name, version, author, written: "2026-11-21T09:00:00Z", document };
    this.all.set(`${kind}/${name}`, made);
    const past = this.past.get(`${kind}/${name}`) ?? [];
    this.past.set(`${kind}/${name}`, [{ ...made, before: past[0]?.version ?? "" }, ...past]);
    return made;
  }

  standing(): object {
    const named = this.running as { kind: string; name: string }[];
    const rest = [...this.all].flatMap(([title, d]) => {
      const [kind, name] = title.split("/") as [string, string];
      if (named.some((r) => r.kind === kind && r.name === name)) return [];
      const state = d.document.paused ? "paused" : "running";
      return [{ kind, name, version: d.version, state, node: "01KAHX4Z5S0000000000000000", to: d.document.to ?? "", alerts: [] }];
    });
    return { standing: [...named, ...rest], missing: this.missing, shares_and_hours: this.supportsHours };
  }

  async answer(path: string, req: IncomingMessage, res: ServerResponse): Promise<void> {
    const [, , kind = "", name = ""] = path.split("/").map(decodeURIComponent);
    const say = (status: number, body: unknown) =>
      void res.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
    const one = this.all.get(`${kind}/${name}`);
    if (req.method === "GET" && name && !req.url!.includes("history")) return say(one ? 200 : 404, one ?? {});
    if (req.method === "GET" && name) return say(200, { name, versions: this.past.get(`${kind}/${name}`) ?? [] });
    if (req.method === "GET") {
      const documents = [...this.all].flatMap(([title, d]) => (title.startsWith(`${kind}/`) ? [d] : []));
      return say(200, { documents });
    }
    const chunks: Buffer[] = [];
    for await (const chunk of req) chunks.push(chunk as Buffer);
    const is = this.all.get(`${kind}/${name}`);
    const fits = req.headers["if-none-match"] === "*" ? !is : is?.version === req.headers["if-match"];
    if (this.refusal && (this.refused?.test(`${kind}/${name}`) ?? true)) {
      const cause = this.invalidKey ? { "X-Oklog-Refusal": "invalid_value", "X-Oklog-Refusal-Values": `key=${this.invalidKey}&reason=` } : {};
      return void res.writeHead(400, { "Content-Type": "text/plain", ...cause }).end(`${this.refusal}\n`);
    }
    if (!fits) return say(is ? 409 : 404, is ?? {});
    if (req.method === "DELETE") this.all.delete(`${kind}/${name}`);
    const text = Buffer.concat(chunks).toString();
    say(200, req.method === "PUT" ? this.put(kind, name, JSON.parse(text) as Document["document"]) : is);
  }
}

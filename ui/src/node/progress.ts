// Reads a streaming response in which each line is an updated version of the same JSON object. The last line has
// `done` set. Older nodes send only the last line, and omit `done`.

import { askNode } from "./ask.ts";

export type Progress = "whole" | "refused" | "broken";

const charsMax = 32 * 1024 * 1024; // The maximum length of one line.

export async function readProgress(
  url: string,
  signal: AbortSignal,
  each: (answer: unknown, headers: Headers) => void,
  refused?: (response: Response, body: string) => unknown,
): Promise<Progress> {
  let whole = false;
  const take = (line: string, headers: Headers) => {
    const answer = JSON.parse(line) as { done?: boolean };
    whole = answer.done !== false;
    each(answer, headers);
  };
  try {
    const response = await askNode(url, { signal, cache: "no-store" });
    if (!response.ok && refused) refused(response, await response.text());
    if (!response.ok || !response.body) return "refused";
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let carry = "";
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      const lines = (carry + value).split("\n");
      carry = lines.pop()!;
      const latest = lines.filter((l) => l !== "").at(-1); // Empty lines are keep-alives.
      if (latest) take(latest, response.headers);
      if (carry.length > charsMax) return "broken";
    }
    if (carry) take(carry, response.headers);
    return whole ? "whole" : "broken";
  } catch {
    return "broken";
  }
}

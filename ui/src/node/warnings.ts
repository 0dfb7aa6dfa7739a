// Requests the node's warnings about likely mistakes in a stored query.

import { getJson } from "./ask.ts";
import { list } from "./json.ts";
import type { Notice } from "./said.ts";

export async function askWarnings(question: string, stopped: AbortSignal): Promise<Notice[]> {
  const params = new URLSearchParams(question);
  params.delete("window"); // Nodes add this parameter to a rule so that older nodes reject the rule.
  const { json } = await getJson(`../store/search?${params.toString()}`, { stopped });
  return list(json, "warnings") as Notice[];
}

// What people call the nodes. Nodes speak of each other by id.

import { signal } from "@preact/signals";

const names = signal<ReadonlyMap<string, string>>(new Map()); // by short id

export const shortId = (id: string): string => id.slice(0, 10);

export function learnNames(nodes: readonly { name: string; called: string }[]): void {
  const next = new Map(nodes.map((n) => [shortId(n.name), n.called]));
  if (String([...next]) !== String([...names.value])) names.value = next;
}

// Its short id if it has no name, or shares it, as the nodes of one machine do by default.
export function nodeName(id: string): string {
  const name = names.value.get(shortId(id));
  return name && [...names.value.values()].filter((other) => other === name).length === 1 ? name : shortId(id);
}

// Replaces "ID" and "ID (name)". Commands and paths keep their ids.
export function withNames(sentence: string): string {
  return sentence.replace(/`[^`]*`|(?<![\w/-])([0-9A-Z]{10})(?:[0-9A-Z]{16})?\b( \([^)]*\))?/g, (all, id: string, remark: string = "") => {
    const name = names.value.get(id);
    return name ? nodeName(id) + (remark === ` (${name})` ? "" : remark) : all;
  });
}

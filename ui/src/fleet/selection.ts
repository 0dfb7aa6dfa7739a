// The tags and hosts that something is meant for, as people type and read them. Nodes work out which agents those are.

import { part, texts } from "../node/json.ts";

interface Facts {
  id: string;
  host: string;
  tags: readonly string[]; // in force
}

// An agent is meant if it has one of the tags, or if a pattern fits its host or its id.
export interface Selection {
  tags: readonly string[]; // "web"; "web+eu": both
  hosts: readonly string[]; // with * and ?
}

export const everybody: Selection = { tags: [], hosts: [] };

export const isEmpty = ({ tags, hosts }: Selection): boolean => tags.length === 0 && hosts.length === 0;

export function readSelection(j: unknown): Selection {
  return { tags: texts(j, "tags"), hosts: texts(j, "hosts") };
}
export const selectionIn = (j: unknown, name: string): Selection => readSelection(part(j, name));

// What is in one of the two, in order, each once.
export function union(a: Selection, b: Selection): Selection {
  return { tags: [...new Set([...a.tags, ...b.tags])], hosts: [...new Set([...a.hosts, ...b.hosts])] };
}

export function sameSelection(a: Selection, b: Selection): boolean {
  const key = (s: Selection) => JSON.stringify([[...s.tags].sort(), [...s.hosts].sort()]);
  return key(a) === key(b);
}

// "web, db*": as a person types and reads it.
export const worded = ({ tags, hosts }: Selection): string => [...tags, ...hosts].join(", ");
export const typedList = (text: string): string[] => [...new Set(text.split(/[\s,;，；、]+/).filter(Boolean))];

// Words that somebody typed: tags where there are such, else hosts.
export function selectionOf(typed: string, agents: readonly Facts[]): Selection {
  const words = typedList(typed);
  const isHost = (w: string) => /[*?]/.test(w) || agents.some((a) => [a.host, a.id].some((name) => name.toLowerCase() === w.toLowerCase()));
  const isTag = (w: string) => agents.some((a) => a.tags.includes(w.toLowerCase()));
  const hosts = words.filter((w) => !isTag(w) && isHost(w));
  return { tags: words.filter((w) => !hosts.includes(w)), hosts };
}

export const theseAlone = (agents: readonly { name: string }[]): Selection => ({ tags: [], hosts: agents.map((a) => a.name) });

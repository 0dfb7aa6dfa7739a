import type { Cluster } from "./cluster.ts";
import type { Person, Way } from "./person.ts";

type Steps = (p: Person, of: Cluster) => Promise<void>;

export interface Job {
  name: string;
  picture: string; // in docs/tour, as by mouse
  from?: string; // the page's address where it begins: what was searched for before
  mouse: Steps;
  keyboard?: Steps; // the same as by mouse, if that only uses and types
  phone?: Steps; // the same as by mouse, if not given
  checksEachWay?: true; // `sees` depends on the way, so every way always runs
  sees: (p: Person, of: Cluster) => Promise<void>; // what the person wanted
}

export const clicksMost = 3;
export const ways: readonly Way[] = ["mouse", "keyboard", "phone"];

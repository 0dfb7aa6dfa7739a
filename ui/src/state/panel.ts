// The dialog that is open, if any.

import { effect, signal } from "@preact/signals";

export type Panel = "cluster" | "agents" | "standing" | "settings" | "keys" | "boards" | "pin" | "keep" | "drop";

export const panel = signal<Panel | undefined>(undefined);

export function closePanel(): void {
  panel.value = undefined;
}

// The agents panel has its own URL: /ui/#agents.
export function keepPanel(): void {
  const own = "#agents";
  if (location.hash === own) panel.value = "agents";
  effect(() => {
    const open = panel.value === "agents";
    if (open !== (location.hash === own))
      history.replaceState(history.state, "", location.pathname + location.search + (open ? own : ""));
  });
}

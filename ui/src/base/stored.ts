import { effect, signal, type Signal } from "@preact/signals";

// Creates a signal that is saved in localStorage. `read` must validate the saved text (or ""), because another
// version of the UI may have written it. If storage is full or blocked, the value lasts until the tab closes.
export function stored<T>(key: string, read: (text: string) => T, write: (value: T) => string = JSON.stringify): Signal<T> {
  let saved = read(attempt(() => localStorage.getItem(key)) ?? "");
  const value = signal(saved);
  effect(() => {
    if (value.value !== saved) attempt(() => localStorage.setItem(key, write((saved = value.value))));
  });
  return value;
}

export function attempt<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}

// Data that one component loads for itself, as hooks. Components never send requests directly.

import { useEffect, useState } from "preact/hooks";
import { labelValues, type Value } from "../node/fields.ts";
import { whoAsks, type Guest } from "../node/login.ts";
import { signedIn } from "./login.ts";

// Calls `load` whenever `deps` change, and keeps the last value meanwhile. A result that arrives after `deps` have
// changed is dropped, so that an older answer never replaces a newer one.
export function useLoaded<T>(load: (stale: AbortSignal, show: (interim: T) => void) => Promise<T>, deps: unknown[]): T | undefined {
  const [value, setValue] = useState<T>();
  useEffect(() => {
    const request = new AbortController();
    const show = (loaded: T) => void (request.signal.aborted || setValue(loaded));
    void load(request.signal, show).then(show);
    return () => request.abort();
  }, deps);
  return value;
}

// Who the node takes the user for. Undefined if it needs no token.
export const useGuest = (...deps: unknown[]): Guest | undefined => useLoaded(whoAsks, [signedIn.value, ...deps]);

export const useTopicSizes = (): Value[] => useLoaded(() => labelValues("topic", "87600h"), []) ?? [];

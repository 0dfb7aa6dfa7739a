// Components use these hooks to load their own data. Components never send requests directly.

import { useEffect, useState } from "preact/hooks";
import { labelValues, type Value } from "../node/fields.ts";
import { whoAsks, type Guest } from "../node/login.ts";
import { offersSignOn, sessionName } from "../node/session.ts";
import { signedIn } from "./login.ts";

// Calls `load` whenever `deps` change, and keeps the previous value while loading. A result that arrives after `deps`
// have changed is discarded, so that an older response never replaces a newer one.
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

// Returns the user that the node has authenticated, or undefined if the node does not require a token.
export const useGuest = (...deps: unknown[]): Guest | undefined => useLoaded(whoAsks, [signedIn.value, sessionName.value, ...deps]);

export const useSignOn = (wanted: boolean): boolean => useLoaded(async () => wanted && (await offersSignOn()), [wanted]) ?? false;

export const useTopicSizes = (): Value[] => useLoaded(() => labelValues("topic", "87600h"), []) ?? [];

// Shows the sign-in prompt in place of the results, or above them if some lines are already loaded.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { listen } from "../../base/wait.ts";
import { missingAccess } from "../../node/ask.ts";
import { sessionExpiry, sessionProblem } from "../../node/session.ts";
import { useSignOn } from "../../state/loaded.ts";
import { checkSignedInElsewhere, signedIn } from "../../state/login.ts";
import { results } from "../../state/page.ts";
import { t } from "../../words/words.ts";
import { SignInForms } from "./form.tsx";

export function Login(): JSX.Element | null {
  return missingAccess.value ? <SignInPrompt /> : null;
}

function SignInPrompt(): JSX.Element {
  const self = useRef<HTMLElement>(null);
  const signOn = useSignOn(true);
  void results.value.version.value;
  const alone = results.value.lines.all.length === 0;
  useLayoutEffect(() => {
    const before = document.activeElement as HTMLElement | null;
    const types = before instanceof HTMLInputElement && before.value !== "";
    if (alone && !types) self.current!.querySelector<HTMLElement>("#token")!.focus();
    const restoreFocus = () => {
      if (!document.activeElement || document.activeElement === document.body) before?.focus();
    };
    return () => queueMicrotask(restoreFocus); // The prompt is still in the document during the cleanup.
  }, []);
  useEffect(() => listen(document, "visibilitychange", () => void checkSignedInElsewhere()), []);
  return (
    <section id="login" ref={self} class={alone ? "alone" : ""} aria-label={t("Sign in")}>
      <p class="reason" role="status">{reason(signOn)}</p>
      {sessionProblem.value && <p class="reason error">{t("Your session could not be renewed: {reason}", { reason: sessionProblem.value })}</p>}
      <SignInForms signOn={signOn} />
    </section>
  );
}

function reason(signOn: boolean): string {
  if (missingAccess.value === "right") return t("Sign in with a token that has read permission to see logs.");
  if (signedIn.value || sessionExpiry.value) return t("Your session has expired. Sign in to continue.");
  return signOn ? t("Sign in to see logs.") : t("Sign in with a token to see logs.");
}

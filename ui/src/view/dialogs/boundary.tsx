// Shows a message when the web UI's own code fails, so that the user is never left with a wrong page.

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useErrorBoundary } from "preact/hooks";
import { showNotice } from "../../state/notices.ts";
import { results } from "../../state/page.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

const reload = () => location.reload();
const failureText = (error: unknown) => t("Part of the web UI failed ({error}).", { error: String(error) });

export function FailedPart({ text }: { text: string }): JSX.Element {
  return <div class="notice error" role="alert">{text}<Button onClick={reload}>{t("Reload")}</Button></div>;
}

// Replaces its children with a message if rendering them throws an exception. The next search tries them again.
export function Boundary({ children }: { children: ComponentChildren }): ComponentChildren {
  const [error, retry] = useErrorBoundary((thrown) => console.error(thrown)) as [unknown, () => void];
  useEffect(() => retry, [results.value]);
  return error ? <FailedPart text={failureText(error)} /> : children;
}

// Reports the exceptions that no boundary can catch, such as those in event handlers and promises.
export function reportExceptions(): void {
  // An event without an error is only a warning from the browser, for example about a ResizeObserver.
  const report = (error: unknown) =>
    error && showNotice({ about: "exception", level: "error", text: failureText(error), action: { text: t("Reload"), act: reload } });
  addEventListener("error", (e) => report(e.error));
  addEventListener("unhandledrejection", (e) => report(e.reason));
}

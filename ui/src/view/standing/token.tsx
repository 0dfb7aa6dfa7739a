// Shows why a change failed, or prompts for an admin token. Submitting the enclosing form retries the change.

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { SaveResult } from "../../node/documents.ts";
import { said } from "../../node/said.ts";
import { sessionName, sessionProblem } from "../../node/session.ts";
import type { DocumentKind } from "../../node/standing.ts";
import { asksToken, typedToken } from "../../state/changes.ts";
import { useGuest } from "../../state/loaded.ts";
import { adminToken, signedIn } from "../../state/login.ts";
import { t } from "../../words/words.ts";
import { withCode } from "../controls.tsx";

interface RefusalProps {
  written?: SaveResult<DocumentKind>;
  of?: DocumentKind;
  ahead?: boolean; // If true, a signed-in user is prompted before saving if the token is not in memory.
}

export function Refusal({ written, of, ahead }: RefusalProps): JSX.Element {
  const guest = useGuest();
  const refused = written?.kind === "token" && asksToken.value ? written : undefined;
  // Users of single sign-on never enter a token, because their proxy adds one to every request.
  const willNeedToken = ahead && guest?.name === signedIn.value && !adminToken.value;
  return (
    <div class="refusal" role="alert">
      {written?.kind === "refused" && (
        <p class="error">{written.why ? withCode(said(written.why)) : t("Cannot connect to the node. Check that it is running.")}</p>
      )}
      {(refused || willNeedToken) && <AdminToken refused={refused} forAlert={of === "alert"} />}
    </div>
  );
}

function AdminToken({ refused, forAlert }: { refused?: { shown: boolean }; forAlert: boolean }): JSX.Element {
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (!refused) return;
    field.current!.value = "";
    field.current!.focus();
    field.current!.closest(".decide")?.scrollIntoView({ block: "nearest" }); // The prompt pushes the buttons down.
  }, [refused]);
  const lacksGroup = refused && sessionName.value && !sessionProblem.value;
  return (
    <p>
      <label for="admin" class={refused?.shown ? "error" : ""}>
        {refused?.shown
          ? t("This token cannot make this change. Enter an admin token:")
          : lacksGroup
            ? t("Your account's groups do not have permission to make this change. Ask an administrator for access, or enter an admin token.")
            : t("Saving requires an admin token. It is kept only until you close or reload this page.")}
        {forAlert && ` ${t("(A token with the “alert” permission also works.)")}`}
      </label>
      <input
        id="admin"
        ref={field}
        type="password"
        autocomplete="off"
        required
        onInput={(e) => typedToken(e.currentTarget.value)}
      />
    </p>
  );
}

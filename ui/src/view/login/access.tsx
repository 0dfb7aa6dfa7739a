// Shows the signed-in user in the settings dialog, if the nodes require a token.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Guest } from "../../node/login.ts";
import { useGuest, useSignOn } from "../../state/loaded.ts";
import { signedIn, signOut } from "../../state/login.ts";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";
import { SignInForms } from "./form.tsx";

export function Access(): JSX.Element | null {
  const [signsIn, setSignsIn] = useState(false);
  const [failed, setFailed] = useState(false);
  const guest = useGuest(signsIn);
  const signOn = useSignOn(signsIn);
  if (!guest) return null;
  const isSignedIn = guest.session || signedIn.value === guest.name;
  const leave = () => void signOut().then((told) => setFailed(!told));
  return (
    <>
      <span>{t("Access")}</span>
      <div class="access">
        <span>
          <b>{guest.name}</b> · {topics(guest)}
        </span>
        {!signsIn && (
          <Button onClick={isSignedIn ? leave : () => setSignsIn(true)}>
            {isSignedIn ? t("Sign out") : t("Sign in")}
          </Button>
        )}
        {failed && <p role="alert">{t("Cannot connect to the node. Check that it is running.")}</p>}
        {signsIn && <SignInForms signOn={signOn} done={() => setSignsIn(false)} />}
      </div>
    </>
  );
}

function topics({ may, topics }: Guest): string {
  if (may === "watch") return t("no access to lines");
  if (topics === "*") return t("all topics");
  const names = topics.join(", ");
  return t("topics: {names}", { names });
}

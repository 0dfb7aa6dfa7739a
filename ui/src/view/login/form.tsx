// Renders the sign-in forms. The token form includes a hidden user name field because password managers expect one.

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { beginSignOn, signIn } from "../../state/login.ts";
import { t } from "../../words/words.ts";
import { Button, Form } from "../controls.tsx";
import "./login.css";

// Offers single sign-on if the node supports it, and always a token.
export function SignInForms({ signOn, done }: { signOn?: boolean; done?: () => void }): JSX.Element {
  return (
    <>
      {signOn && (
        <div class="token sign-on">
          <Button onClick={beginSignOn}>{t("Sign in with single sign-on")}</Button>
        </div>
      )}
      <TokenForm done={done} />
    </>
  );
}

function TokenForm({ done }: { done?: () => void }): JSX.Element {
  const field = useRef<HTMLInputElement>(null);
  const [why, setWhy] = useState("");
  const [asking, setAsking] = useState(false);
  const submit = async () => {
    setAsking(true);
    const refused = await signIn(field.current!.value);
    setAsking(false);
    setWhy(refused);
    if (refused) field.current!.select();
    else done?.();
  };
  return (
    <Form class="token" method="post" submit={() => asking || submit()}>
      <input type="text" name="username" autocomplete="username" value="oklog" readOnly hidden />
      <label for="token">{t("Token")}</label>
      <div class="entry">
        <input
          id="token"
          ref={field}
          type="password"
          name="password"
          autocomplete="current-password"
          required
          aria-invalid={why !== ""}
          aria-describedby="why-not from-where"
        />
        <button type="submit" aria-disabled={asking}>{t("Sign in")}</button>
      </div>
      <p id="why-not" role="alert">
        {why && t(why)}
      </p>
      <p id="from-where">
        {t("Your administrator can create one:")} <code>oklog token NAME -may read</code>
      </p>
      {!isSecureContext && (
        <p>{t("This page is not encrypted (http). Others on the network could read your token.")}</p>
      )}
    </Form>
  );
}

// Renders an editable title that is saved when the user presses Enter or the field loses the focus.

import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { titleChars } from "../../node/saved.ts";
import { TextInput } from "../controls.tsx";

interface TitleFieldProps {
  name: string;
  title: string;
  placeholder?: string;
  rename: (title: string) => unknown;
}

export function TitleField({ name, title, placeholder, rename }: TitleFieldProps): JSX.Element {
  const [typed, setTyped] = useState(title);
  useLayoutEffect(() => setTyped(title), [title]);
  const changed = () => typed.trim() !== title && rename(typed.trim());
  return <TextInput aria-label={name} placeholder={placeholder} maxLength={titleChars} value={typed} set={setTyped} onChange={changed} />;
}

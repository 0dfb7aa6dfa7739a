import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { t } from "../../words/words.ts";
import { Button } from "../controls.tsx";

interface CopyProps {
  text: () => string;
  name?: string; // Distinguishes the button for screen readers if another one has the same text.
  children: ComponentChildren;
}

export function CopyButton({ text, name, children }: CopyProps): JSX.Element {
  const [said, say] = useState("");
  const clicked = async (from: HTMLElement) => say((await copy(text(), from)) ? t("Copied") : t("Could not copy"));
  return <Button aria-label={said || name} title={name} onBlur={() => say("")} onClick={(e) => void clicked(e.currentTarget)}>{said || children}</Button>;
}

// The clipboard API is unavailable without TLS, so this function falls back to copying a selection.
async function copy(text: string, from: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const area = document.createElement("textarea");
    area.className = "offscreen";
    area.value = text;
    document.body.append(area);
    area.select();
    const done = document.execCommand("copy");
    area.remove();
    from.focus();
    return done;
  }
}

// A drop-down menu that closes when the user chooses an item, clicks elsewhere, or moves the focus away.

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { listen } from "../../base/wait.ts";
import "./menu.css";

interface MenuProps {
  name: string; // The label for screen readers.
  button: ComponentChildren;
  whileOpen?: ComponentChildren; // Content that appears first and is rendered only while the menu is open.
  children?: ComponentChildren;
}

export function Menu({ name, button, whileOpen, children }: MenuProps): JSX.Element {
  const self = useRef<HTMLDetailsElement>(null);
  const [open, setOpen] = useState(false);
  useEffect(() => {
    const elsewhere = (e: Event) => {
      if (self.current && !self.current.contains(e.target as Node)) self.current.open = false;
    };
    const listeners = [listen(document, "pointerdown", elsewhere), listen(document, "focusin", elsewhere)];
    return () => listeners.forEach((unlisten) => unlisten());
  }, []);
  return (
    <details
      class="menu"
      ref={self}
      onToggle={(e) => setOpen(e.currentTarget.open)} // This may fire after the menu has been removed.
      onKeyDown={(e) => {
        if (e.key !== "Escape" || !self.current!.open) return;
        self.current!.open = false;
        self.current!.querySelector("summary")!.focus();
        e.stopPropagation();
      }}
      onClick={(e) => {
        // Use `currentTarget` instead of `self`, because the choice may have removed the menu.
        if ((e.target as Element).closest("a, .choice")) e.currentTarget.open = false;
      }}
    >
      <summary aria-label={name} title={name}>
        {button}
      </summary>
      <div>{open && whileOpen}{children}</div>
    </details>
  );
}

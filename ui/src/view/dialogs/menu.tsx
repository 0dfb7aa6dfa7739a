// A drop-down menu. It closes on a choice, or when the user clicks or moves the focus elsewhere.

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { listen } from "../../base/wait.ts";
import "./menu.css";

interface MenuProps {
  name: string; // for screen readers
  button: ComponentChildren;
  whileOpen?: ComponentChildren; // comes first, and exists only while the menu is open
  children: ComponentChildren;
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
      onToggle={(e) => setOpen(e.currentTarget.open)} // comes later, maybe after the menu was removed
      onKeyDown={(e) => {
        if (e.key !== "Escape" || !self.current!.open) return;
        self.current!.open = false;
        self.current!.querySelector("summary")!.focus();
        e.stopPropagation();
      }}
      onClick={(e) => {
        if ((e.target as Element).closest("a, .choice")) e.currentTarget.open = false; // the choice may have removed the menu
      }}
    >
      <summary aria-label={name} title={name}>
        {button}
      </summary>
      <div>{open && whileOpen}{children}</div>
    </details>
  );
}

// Checks in every browser test that the focus is never left on the body after the last dialog has closed.

// This function runs in the browser. It watches from the closing of a dialog until the user's next input, because the
// focused element may also disappear while the page that the dialog opened is loading.
export function reportLostFocus(): void {
  const nextFrame = requestAnimationFrame.bind(window); // A test may replace the page's clock later.
  let lastDialog: string | undefined;
  const check = () => {
    if (lastDialog === undefined || document.querySelector("dialog") || document.activeElement !== document.body) return;
    console.error(`The focus was lost after the dialog "${lastDialog}" closed.`);
    lastDialog = undefined;
  };
  new MutationObserver(() => {
    const dialog = document.querySelector("dialog");
    if (dialog) lastDialog = dialog.getAttribute("aria-label") ?? "";
    else if (lastDialog !== undefined) nextFrame(check);
  }).observe(document, { childList: true, subtree: true });
  const userActed = () => {
    check();
    if (!document.querySelector("dialog")) lastDialog = undefined;
  };
  for (const input of ["pointerdown", "keydown"]) addEventListener(input, userActed, true);
}

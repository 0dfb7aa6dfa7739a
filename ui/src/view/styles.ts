// Applies a style sheet that is loaded with its component's code, to keep the initial page load small.
export function adoptStyles(text: string): void {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(text);
  document.adoptedStyleSheets.push(sheet);
}

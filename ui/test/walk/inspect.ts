// These functions run in the page. They find the controls that a user could reach, and observe the walk's invariants.

export interface Control {
  element: HTMLElement;
  name: string;
  area: string;
}

// Returns the matching controls that are not disabled or covered. Links that leave the web UI are omitted.
export function reachableControls(selector: string): Control[] {
  const dialog = [...document.querySelectorAll("dialog[open]")].at(-1);
  return [...(dialog ?? document).querySelectorAll<HTMLElement>(selector)].flatMap((element) => {
    const { left, top, width, height } = element.getBoundingClientRect();
    const isReachable = dialog ? element.checkVisibility() : element.contains(document.elementFromPoint(left + width / 2, top + height / 2));
    const leaves = element instanceof HTMLAnchorElement && (element.target || element.hasAttribute("download") || !element.href.startsWith(`${origin}/ui/`));
    if (!isReachable || leaves || element.matches(":disabled")) return [];
    const label = element.ariaLabel || (element as HTMLInputElement).labels?.[0]?.textContent || element.textContent || element.title || element.id;
    const area = element.closest("dialog, #line, #list, #head, #changes, #bars, #side, .tab, header") ?? document.body;
    return [{ element, name: label.trim().slice(0, 40), area: area.id || area.localName }];
  });
}

export type Observed = ReturnType<typeof observe>;

export function observe() {
  const find = (selector: string) => document.querySelector<HTMLElement>(selector);
  const list = find("#list");
  const isInList = (element: Element) => {
    const [inner, outer] = [element.getBoundingClientRect(), list!.getBoundingClientRect()];
    return inner.bottom > outer.top && inner.top < outer.bottom;
  };
  // Collects the web UI's own text. The rows at the ends of the list say "loading" until they are scrolled into view.
  const texts: string[] = [];
  const skipsQuotes = (node: Node) => (node instanceof Element && node.matches(".one, pre, code, .whole, .edge") ? NodeFilter.FILTER_REJECT : NodeFilter.FILTER_ACCEPT);
  for (const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_ELEMENT | NodeFilter.SHOW_TEXT, skipsQuotes); walker.nextNode(); ) {
    const node = walker.currentNode;
    if (node instanceof Element) texts.push(node.ariaLabel ?? "", node.getAttribute("placeholder") ?? "");
    else if (node.parentElement!.checkVisibility()) texts.push(node.textContent!);
  }
  texts.push(...[...document.querySelectorAll("#list .edge")].filter(isInList).map((edge) => edge.textContent));
  const busy = [...document.querySelectorAll("[aria-busy=true]")].find((element) => element.checkVisibility());
  return {
    garbage: texts.find((text) => /\b(undefined|NaN|Infinity)\b|\[object |Invalid Date|\{[a-z]+\}/.test(text)),
    waiting: texts.find((text) => /(loading|searching|counting|connecting|saving) …/.test(text)) ?? busy?.outerHTML.slice(0, 80),
    isBlank: list !== null && Number(list.ariaRowCount) > 1 && list.clientHeight > 80 && ![...list.querySelectorAll(".row")].some(isInList),
    showsSelectedLine: [...document.querySelectorAll("#list [aria-selected=true]")].some(isInList),
    isTooWide: document.documentElement.scrollWidth > innerWidth + 1,
    hasFocus: document.activeElement !== document.body,
    dialog: find("dialog[open]")?.ariaLabel ?? undefined,
    state: find("#state")?.dataset.state,
    count: find("#count")?.textContent ?? "",
    // A reload must not change any of these.
    view: {
      title: document.title,
      tab: find("#tabs :is([aria-pressed=true], [aria-selected=true], [aria-checked=true])")?.textContent,
      columns: document.querySelectorAll("#list .headings .remove").length,
      isDashboard: !find("#q"),
    },
  };
}

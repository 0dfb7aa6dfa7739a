// Checks that the rows of the list are never drawn on top of each other.

import type { Page } from "playwright-core";

// Runs in the browser, and logs an error if two rows overlap for several frames. A new row may overlap its neighbour
// briefly, because it is only measured at the end of the frame in which it was rendered.
export function watchRows(): void {
  const framesMax = 4;
  const nextFrame = requestAnimationFrame.bind(window); // Some tests replace this function.
  let overlapping = new Map<Element, number>(); // The number of frames for which each row has overlapped the row above.
  let isScheduled = false;
  const schedule = () => {
    if (!isScheduled) nextFrame(check);
    isScheduled = true;
  };
  const check = () => {
    isScheduled = false;
    const rows = [...document.querySelectorAll("#list .row")].map((row) => ({ row, box: row.getBoundingClientRect() }));
    const covered = rows.sort((a, b) => a.box.top - b.box.top).filter(({ box }, i) => i > 0 && box.top < rows[i - 1]!.box.bottom - 2);
    overlapping = new Map(covered.map(({ row }) => [row, (overlapping.get(row) ?? 0) + 1]));
    const lasting = [...overlapping].find(([, frames]) => frames === framesMax);
    if (lasting) console.error(`Rows overlap at "${lasting[0].textContent.slice(0, 80)}".`);
    if ([...overlapping.values()].some((frames) => frames < framesMax)) schedule();
  };
  new MutationObserver(schedule).observe(document, { subtree: true, childList: true, attributeFilter: ["style", "class"] });
  addEventListener("resize", schedule);
  schedule();
}

// Watches each document that the page loads. The evaluation fails if the test has already left that document.
export function reportOverlaps(page: Page): void {
  page.on("domcontentloaded", () => void page.evaluate(watchRows).catch(() => {}));
}

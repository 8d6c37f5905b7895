// Printing: gives the page the width and colours of paper, and repaints it,
// before the browser prints.

import { isPrinted, readColors } from "huddle/basics.js";
import { drawCharts } from "huddle/charts.js";

/**
 * Redraws the charts, and calls `repaint` for everything else, before and after
 * printing.
 */
export function followPrinting(repaint) {
  const set = (isForPaper) => {
    if (isForPaper === isPrinted()) {
      return;
    }
    document.documentElement.classList.toggle("print", isForPaper);
    readColors();
    drawCharts();
    repaint();
  };
  window.addEventListener("beforeprint", () => set(true));
  window.addEventListener("afterprint", () => set(false));
  window
    .matchMedia("print")
    .addEventListener("change", ({ matches }) => set(matches));
}

// Charts over time. They are drawn by uPlot (https://github.com/leeoniya/uPlot), whose files the build copies to console/uplot.

/* global uPlot */

import { createElement, update } from "./text.js";
import { clock, duration } from "./units.js";

const HEADROOM = 1.15;

/** Returns a function that reads a colour of console.css, so that a redraw follows the colour scheme. */
export const colour = (name, alpha = "") => () => getComputedStyle(document.documentElement).getPropertyValue(name) + alpha;

/** A vertical scale that starts at zero. */
export const fromZero = { range: (plot, min, max) => [0, max * HEADROOM || 1] };

/** Creates a plot that fills the element. Its times are in milliseconds. */
export function createPlot(element, options) {
  const data = options.series.map(() => []);
  const plot = new uPlot({ width: 100, height: 50, ms: 1, legend: { show: false }, ...options }, data, element);
  new ResizeObserver(([{ contentRect: { width, height } }]) => width > 0 && plot.setSize({ width, height })).observe(element);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => plot.setData(plot.data));
  return plot;
}

/** A card with one metric: its latest value or the value under the pointer, and a small graph. */
export class MetricCard {
  #value = createElement("strong", "–");
  #legend = createElement("p", createElement("span", "collecting …"), { class: "hint" });
  #format;
  #plot;

  constructor(parent, title, format) {
    const area = createElement("div", null, { "class": "plot", "aria-hidden": true });
    const caption = createElement("figcaption", [createElement("span", title), this.#value]);
    parent.append(createElement("figure", [caption, area, this.#legend], { class: "card" }));
    this.#format = format;
    this.#plot = createPlot(area, {
      padding: [2, 0, 1, 0],
      axes: [{ show: false }, { show: false }],
      scales: { y: fromZero },
      cursor: { y: false, drag: { x: false }, sync: { key: "metrics" } },
      series: [{}, { stroke: colour("--accent"), fill: colour("--accent", "22"), width: 1.75, spanGaps: true, points: { show: false } }],
      hooks: { setCursor: [plot => this.#describe(plot)] },
    });
  }

  /** The times are ascending. A value is NaN if there was nothing to measure. */
  show(times, values) {
    this.#plot.setData([times, values.map(value => (Number.isFinite(value) ? value : null))]);
    this.#describe(this.#plot);
  }

  #describe({ data: [times, values], cursor: { idx } }) {
    const known = values.filter(value => value !== null);
    const value = times[idx] === undefined ? known.at(-1) : values[idx];
    this.#value.textContent = value == null ? "–" : this.#format(value);
    if (times.length > 1) {
      const when = times[idx] === undefined ? "last " + rounded(times.at(-1) - times[0]) : "at " + clock(times[idx]);
      update(this.#legend, [when, "peak " + this.#format(Math.max(0, ...known))].map(part => createElement("span", part)));
    }
  }
}

function rounded(millis) {
  const step = millis < 60_000 ? 1000 : 30_000;
  return duration(Math.round(millis / step) * step);
}

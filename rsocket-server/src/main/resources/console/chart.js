// A small graph of one metric over time, with a scale that starts at zero.

import { createElement } from "./text.js";
import { duration } from "./units.js";

const HEADROOM = 1.15;

/** Draws points of the form { time, value }, oldest first. A value is NaN if there was nothing to measure. */
export function chart(title, points, format) {
  const known = points.filter(point => Number.isFinite(point.value));
  const latest = known.length === 0 ? "–" : format(known.at(-1).value);
  const peak = Math.max(0, ...known.map(point => point.value));
  const span = points.length === 0 ? 0 : points.at(-1).time - points[0].time;
  const graph = svg("svg", { viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": true });
  if (span > 0) {
    const x = point => (100 * (point.time - points[0].time) / span).toFixed(1);
    const y = point => (100 - 100 * (point.value || 0) / (peak * HEADROOM || 1)).toFixed(1);
    const line = points.map(point => `${x(point)},${y(point)}`).join(" ");
    graph.append(svg("polygon", { points: `0,100 ${line} 100,100` }), svg("polyline", { points: line }));
  }
  const legend = span > 0 ? ["last " + rounded(span), "peak " + format(peak)] : ["collecting …"];
  return createElement("figure", [
    createElement("figcaption", [createElement("span", title), createElement("strong", latest)]),
    graph,
    createElement("p", legend.map(part => createElement("span", part)), { class: "hint" }),
  ], { class: "card" });
}

function rounded(millis) {
  const step = millis < 60_000 ? 1000 : 30_000;
  return duration(Math.round(millis / step) * step);
}

function svg(tag, attributes) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  return element;
}

// The log of changes since sign-in.

import { linkTo } from "./route.js";
import { $, badge, createElement } from "./text.js";
import { clock } from "./units.js";

const LOG_MAX = 500;
const DRAW_MILLIS = 300;
const LEVELS = { CREATED: "good", DATA_CHANGED: "info", DELETED: "bad" };

// The changes not yet drawn. They are drawn in batches, so that a burst of changes does not freeze the page.
const pending = [];

export function start() {
  $("filter").addEventListener("input", filter);
  $("kind").addEventListener("change", filter);
}

export function record(event) {
  if (pending.length === 0) {
    setTimeout(() => pending.splice(0).forEach(draw), DRAW_MILLIS);
  } else if (pending.length === LOG_MAX) {
    pending.shift();
  }
  pending.push({ event, at: new Date() });
}

function draw({ event, at }) {
  const item = createElement("li", null, { "data-path": event.path, "data-type": event.type });
  const version = event.stat && event.type === "DATA_CHANGED" ? `version ${event.stat.version}` : "";
  const type = event.type.toLowerCase().replaceAll("_", " ");
  item.append(createElement("time", clock(at)), badge(type, LEVELS[event.type]), linkTo(event.path), createElement("span", version, { class: "hint" }));
  item.hidden = !isWanted(item);
  $("log").prepend(item);
  $("log").children[LOG_MAX]?.remove();
}

function isWanted({ dataset }) {
  return dataset.path.toLowerCase().includes($("filter").value.toLowerCase()) && ["", dataset.type].includes($("kind").value);
}

function filter() {
  [...$("log").children].forEach(item => (item.hidden = !isWanted(item)));
}

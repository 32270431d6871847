// The holders and waiters of a lock or election.

import { get } from "./peer.js";
import { $, createElement, escapeInvisible } from "./text.js";
import { time } from "./units.js";

/** The peer does not look for lock holders under a znode that has more children than this. */
const CHILDREN_MAX = 20_000;

let requests = 0; // numbers the requests, so that responses to older ones can be ignored

export async function show({ path, stat }) {
  const request = ++requests;
  const { items = [], more = 0, failure } = stat.numChildren === 0 || stat.numChildren > CHILDREN_MAX
    ? {}
    : await get("holders", { path }).catch(error => ({ failure: error.message }));
  if (request !== requests) {
    return;
  }
  $("line").hidden = items.length === 0 && !failure;
  $("line-hint").textContent = escapeInvisible(failure ?? (more > 0 ? `And ${more} more.` : ""));
  $("waiting").replaceChildren(...items.map(place => {
    const item = createElement("li", null, place.holds ? { class: "holds" } : {});
    item.append(
      createElement("span", `${place.name || "(unnamed)"} ${place.holds ? "holds" : "waits"}`),
      " ",
      createElement("span", `session ${place.session}, queued since ${time(place.since)}`, { class: "hint" }));
    return item;
  }));
}

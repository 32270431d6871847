// The holders and waiters of a lock or election.

import { get } from "./peer.js";
import { $, made, shown } from "./text.js";
import { time } from "./units.js";

/** The peer does not look for a queue among more children. */
const CHILDREN_MAX = 20_000;

let requests = 0; // counted so that stale responses are ignored

export async function show({ path, stat }) {
  const asked = ++requests;
  const { items = [], more = 0, failure } = stat.numChildren === 0 || stat.numChildren > CHILDREN_MAX
    ? {}
    : await get("holders", { path }).catch(failed => ({ failure: failed.message }));
  if (asked !== requests) {
    return;
  }
  $("line").hidden = items.length === 0 && !failure;
  $("line-hint").textContent = shown(failure ?? (more > 0 ? `And ${more} more.` : ""));
  $("waiting").replaceChildren(...items.map(place => {
    const item = made("li", null, place.holds ? { class: "holds" } : {});
    item.append(
      made("span", `${place.name || "(unnamed)"} ${place.holds ? "holds" : "waits"}`),
      " ",
      made("span", `session ${place.session}, queued since ${time(place.since)}`, { class: "hint" }));
    return item;
  }));
}

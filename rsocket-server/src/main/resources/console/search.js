// Finds znodes by a part of their name or path.

import { get, GONE } from "./peer.js";
import { linkTo, openZnode } from "./route.js";
import { $, made, reporting } from "./text.js";

export function start() {
  $("search").addEventListener("submit", reporting("sought-said", find));
  $("sought").addEventListener("input", () => $("sought").value === "" && show([], ""));
}

async function find() {
  const name = $("sought").value;
  const path = name.startsWith("/") ? name.replace(/(.)\/$/, "$1") : null;
  if (path) {
    openZnode(path); // also reaches the history of a deleted znode
  }
  show([], "Searching …");
  const { items, complete } = await get("find", { name });
  if (path && !complete && !items.includes(path) && await exists(path)) {
    items.unshift(path);
  }
  if ($("sought").value === name) {
    show(items, (items.length === 0 ? "Nothing found" : items.length + " found") + (complete ? "." : "; there may be more."));
  }
}

function exists(path) {
  return get("znodes", { path, limit: 1 }).then(() => true, failed => failed.status === GONE ? false : Promise.reject(failed));
}

function show(paths, summary) {
  $("found").replaceChildren(...paths.map(path => made("li", linkTo(path))));
  $("sought-said").textContent = summary;
}

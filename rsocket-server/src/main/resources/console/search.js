// Finds znodes by a part of their name or path.

import { get } from "./peer.js";
import { linkTo, openZnode } from "./route.js";
import { $, made, reporting } from "./text.js";

export function start() {
  $("search").addEventListener("submit", reporting("sought-said", find));
  $("sought").addEventListener("input", () => $("sought").value === "" && show([], ""));
}

async function find() {
  const name = $("sought").value;
  if (name.startsWith("/")) {
    openZnode(name.replace(/(.)\/$/, "$1")); // also reaches the history of a deleted znode
  }
  show([], "Searching …");
  const { items, complete } = await get("find", { name });
  if ($("sought").value === name) {
    show(items, (items.length === 0 ? "Nothing found" : items.length + " found") + (complete ? "." : "; there may be more."));
  }
}

function show(paths, summary) {
  $("found").replaceChildren(...paths.map(path => made("li", linkTo(path))));
  $("sought-said").textContent = summary;
}

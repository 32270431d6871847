// Finds znodes by a part of their name or path.

import { get } from "./peer.js";
import { linkTo, openZnode } from "./route.js";
import { $, createElement, escapeInvisible } from "./text.js";

export function start() {
  $("search").addEventListener("submit", event => {
    event.preventDefault();
    find().catch(error => show([], escapeInvisible(error.message))); // a new search must not wait for the previous one
  });
  $("search-text").addEventListener("input", () => $("search-text").value === "" && show([], ""));
}

async function find() {
  const name = $("search-text").value;
  if (name.startsWith("/")) {
    // Open an absolute path directly. This also lets the user see the history of a deleted znode.
    openZnode(name.replace(/(.)\/$/, "$1"));
  }
  show([], "Searching …");
  const { items, complete } = await get("find", { name });
  if ($("search-text").value === name) {
    show(items, (items.length === 0 ? "Nothing found" : items.length + " found") + (complete ? "." : "; there may be more."));
  }
}

function show(paths, summary) {
  $("found").replaceChildren(...paths.map(path => createElement("li", linkTo(path))));
  $("search-summary").textContent = summary;
}

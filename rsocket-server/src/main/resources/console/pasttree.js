// A subtree as it was. A znode's value and children are loaded when the user opens it.

import { pastValue } from "./pastvalue.js";
import { get } from "./peer.js";
import { $, button, createElement, emptyState, escapeInvisible } from "./text.js";

const ITEMS_PER_CLICK = 50;

const failure = error => createElement("p", error.message, { class: "error" });

export async function show(path, point) {
  const placeholder = createElement("p", "Loading …", { class: "loading" });
  $("past-tree").replaceChildren(placeholder);
  // The peer turns a time into a zxid where it can, so that all later requests see the same state.
  placeholder.replaceWith(await get("past", { path, at: point, depth: 0 }).then(({ at, items: [root] }) => (root
    ? Object.assign(znode(root, at, path), { open: true })
    : emptyState("znodes", `${path} did not exist then, or was ephemeral.`)), failure));
}

function znode(entry, at, name) {
  const details = createElement("details", createElement("summary", name, { class: "path" }), { "data-path": entry.path });
  details.addEventListener("toggle", async () => {
    const value = await pastValue(entry, at).catch(error => [failure(error)]);
    details.append(createElement("div", [...value, ...children(entry.path, at)], { class: "nested" }));
  }, { once: true });
  return details;
}

/** Creates a list that loads further pages on demand. */
function children(path, at) {
  const list = createElement("ul");
  const status = createElement("p", null, { class: "hint", role: "status" });
  const more = button("Show more", `Show more of ${path}`, loadMore);
  let after;

  async function loadMore() {
    const first = list.children.length;
    more.hidden = true;
    status.textContent = "Loading …";
    try {
      do {
        const page = await get("past", { path, at, depth: 1, ...after && { after } });
        list.append(...page.items.filter(each => each.path !== path)
          .map(each => createElement("li", znode(each, at, each.path.slice(each.path.lastIndexOf("/") + 1)))));
        after = page.next;
      } while (after !== null && list.isConnected && list.children.length < first + ITEMS_PER_CLICK);
      status.textContent = "";
    } catch (error) {
      status.textContent = escapeInvisible(error.message);
    }
    more.hidden = after === null;
    if (first > 0) {
      list.children[first]?.querySelector("summary").focus();
    }
  }

  loadMore();
  return [list, status, more];
}

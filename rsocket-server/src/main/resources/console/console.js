// Signs the operator in, switches between views, and dispatches change events.

import { follow, get, signedIn, signIn } from "./peer.js";
import * as lists from "./lists.js";
import { $, made, shown } from "./text.js";
import * as tree from "./tree.js";
import * as znode from "./znode.js";

const RETRY_MILLIS = 2000;
const LOOK_MILLIS = 3000;

const here = new AbortController();
let view = "znodes";

$("entrance").addEventListener("submit", enter);
$("leave").addEventListener("click", () => location.reload());
$("search").addEventListener("submit", find);
$("views").addEventListener("click", event => event.target.dataset.view && look(event.target.dataset.view));

async function enter(event) {
  event.preventDefault();
  signIn($("token").value);
  try {
    showStatus(await get("status"));
  } catch (refused) {
    $("refusal").textContent = shown(refused.message);
    return;
  }
  $("token").value = "";
  $("who").textContent = shown("Signed in as " + signedIn());
  $("entrance").hidden = true;
  $("views").hidden = $("leave").hidden = false;
  znode.start();
  lists.startLog();
  look("znodes");
  await tree.start(znode.show);
  znode.show("/");
  setInterval(refresh, LOOK_MILLIS);
  listen();
}

/** Shows the peer's id and its warning, if any, such as an unprotected peer port. */
function showStatus({ peer, note }) {
  $("self").textContent = peer;
  $("warning").hidden = !note;
  $("warning").textContent = shown(note ?? "");
}

function look(wanted) {
  view = wanted;
  for (const button of $("views").children) {
    const isIt = button.dataset.view === wanted;
    button.setAttribute("aria-pressed", isIt);
    $(button.dataset.view).hidden = !isIt;
  }
  refresh();
}

function refresh() {
  if (document.hidden) {
    return;
  }
  if (view === "peers" || view === "clients") {
    lists[view]();
  }
}

function link(state, words) {
  $("link").dataset.state = state;
  $("link").textContent = shown(words);
}

/** Follows the change stream while the page is open. After a reconnect, all displayed data is reloaded. */
async function listen() {
  for (;;) {
    try {
      await follow("changes", { path: "/" }, here.signal, hear);
      link("broken", "The change stream ended; reconnecting");
    } catch (failed) {
      link("broken", failed.message + " Trying again");
      if (failed.isForStranger) {
        location.reload(); // the token is not valid any more
      }
    }
    await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
  }
}

function hear(event) {
  link("live", "live");
  if (event.type === "BEGIN" || event.type === "RESET") {
    tree.reload();
    znode.again();
  } else if (event.path && event.type !== "PRESENT") {
    lists.happened(event);
    tree.changed(event.path, event.type);
    znode.changed(event.path);
  }
}

async function find(event) {
  event.preventDefault();
  $("sought-said").textContent = "";
  if ($("sought").value.startsWith("/")) {
    await znode.show($("sought").value); // also reaches the history of a deleted znode
    return;
  }
  try {
    const { items, complete } = await get("find", { name: $("sought").value });
    $("found").replaceChildren(...items.map(path => {
      const item = document.createElement("li");
      const name = made("button", path, { type: "button" });
      name.addEventListener("click", () => znode.show(path));
      item.append(name);
      return item;
    }));
    const count = items.length === 0 ? "Nothing found" : items.length + " found";
    $("sought-said").textContent = count + (complete ? "." : "; there may be more.");
  } catch (failed) {
    $("sought-said").textContent = shown(failed.message);
  }
}

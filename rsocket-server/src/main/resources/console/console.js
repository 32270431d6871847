// Starts the views, switches between them, and dispatches change events.

import * as changes from "./changes.js";
import * as clients from "./clients.js";
import * as load from "./load.js";
import * as overview from "./overview.js";
import * as past from "./past.js";
import { follow, get } from "./peer.js";
import * as peers from "./peers.js";
import * as quotas from "./quotas.js";
import * as recipes from "./recipes.js";
import * as route from "./route.js";
import * as search from "./search.js";
import { isSignedIn, signIn } from "./signin.js";
import { $, escapeInvisible } from "./text.js";
import * as tree from "./tree.js";
import * as undo from "./undo.js";
import * as users from "./users.js";
import * as znode from "./znode.js";

const RETRY_MILLIS = 2000;
const POLL_MILLIS = 3000;
const POLLED = { overview, recipes, peers, clients, load, users, quotas };

const otherTabs = new BroadcastChannel("fluxkeeper-streams");
const polling = new Set(); // the views with a request in flight
let view = null;

const hasUnsavedWork = () => znode.hasUnsavedEdits() || users.holdsNewToken();

signIn().then(start);

function start() {
  $("views").hidden = false;
  [tree, znode, search, past, undo, recipes, changes, clients, load, users, quotas].forEach(module => module.start());
  addEventListener("hashchange", navigate);
  addEventListener("beforeunload", event => isSignedIn() && hasUnsavedWork() && event.preventDefault());
  navigate();
  setInterval(() => poll(view), POLL_MILLIS);
  listen();
}

/** Shows the peer's id and its warning, if any, such as an unprotected peer port. */
function showStatus({ peer, note }) {
  document.querySelectorAll(".self").forEach(element => (element.textContent = peer));
  $("warning").textContent = escapeInvisible(note ?? "");
}

async function navigate() {
  const wanted = route.current();
  const tabs = [...$("views").children];
  view = tabs.some(tab => tab.dataset.view === wanted.view) ? wanted.view : "overview";
  for (const tab of tabs) {
    tab.setAttribute("aria-current", tab.dataset.view === view);
    $(tab.dataset.view).hidden = tab.dataset.view !== view;
  }
  $("warning").hidden = view === "overview"; // the Overview already shows this warning in its list of problems
  $("poll-error").textContent = "";
  $("client").close();
  poll(view);
  if (view === "past") {
    past.show(wanted.path, wanted.at);
  } else if (view === "znodes") {
    const path = wanted.path ?? znode.selected() ?? "/";
    route.stayAt(path);
    if (await znode.show(path)) {
      tree.reveal(znode.selected());
    } else {
      route.stayAt(znode.selected());
    }
  }
}

async function poll(name) {
  if (document.hidden || !POLLED[name] || polling.has(name)) {
    return;
  }
  polling.add(name);
  const failure = await Promise.all([get("status").then(showStatus), POLLED[name].refresh()])
    .then(() => "", error => error.message);
  polling.delete(name);
  if (name === view) {
    $("poll-error").textContent = escapeInvisible(failure);
  }
}

function showConnection(state, message) {
  $("link").dataset.state = state;
  $("link").textContent = escapeInvisible(message);
}

/** Follows the change stream while the page is open. After a reconnect, all displayed data is reloaded. */
async function listen() {
  for (;;) {
    const failure = await get("status").then(showStatus, error => error);
    if (!failure?.isAccessDenied) {
      await followChanges();
    } else if (hasUnsavedWork()) {
      showConnection("broken", "Your token is not valid any more. Copy what you need, then sign in again.");
    } else {
      location.reload(); // the reloaded page asks for another token
    }
    await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
  }
}

/**
 * A browser opens only six connections to a peer for all its tabs, and each stream takes one. So a hidden tab gives up
 * its stream for another tab's, unless it was left recording in the Changes view.
 */
async function followChanges() {
  const stream = new AbortController();
  otherTabs.onmessage = () => document.hidden && view !== "changes" && stream.abort();
  otherTabs.postMessage("opening");
  try {
    await follow("changes", { path: "/" }, stream.signal, onChange);
    showConnection("broken", "The change stream ended; reconnecting");
  } catch (error) {
    showConnection("broken", stream.signal.aborted ? "paused for another tab" : error.message + " Trying again");
  }
  if (stream.signal.aborted && document.hidden) {
    await new Promise(resolve => document.addEventListener("visibilitychange", resolve, { once: true }));
  }
}

function onChange(event) {
  showConnection("live", "live");
  // A znode that is created between RESET and EXACT may arrive only as PRESENT, so reload at both.
  if (["BEGIN", "RESET", "EXACT"].includes(event.type)) {
    tree.reload();
    znode.scheduleReload();
    if (view === "past") {
      past.retry();
    }
  } else if (event.path && event.type !== "PRESENT") {
    changes.record(event);
    tree.changed(event.path, event.type);
    znode.changed(event.path);
  }
}

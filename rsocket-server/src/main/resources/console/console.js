// Starts the views, switches between them, and dispatches change events.

import * as changes from "./changes.js";
import * as clients from "./clients.js";
import * as create from "./create.js";
import { confirmDialog } from "./dialog.js";
import * as load from "./load.js";
import * as overview from "./overview.js";
import * as past from "./past.js";
import { get } from "./peer.js";
import * as peers from "./peers.js";
import * as purged from "./purged.js";
import * as quotas from "./quotas.js";
import * as recipes from "./recipes.js";
import * as route from "./route.js";
import * as search from "./search.js";
import { isSignedIn, signIn, signOut } from "./signin.js";
import { subscribe } from "./stream.js";
import { $, escapeInvisible } from "./text.js";
import * as tree from "./tree.js";
import * as undo from "./undo.js";
import * as users from "./users.js";
import * as znode from "./znode.js";

const POLL_MILLIS = 3000;
const POLLED = { overview, znodes: znode, recipes, peers, clients, load, users, quotas };

const polling = new Set(); // the views with a request in flight
let view = null;
let unsubscribe = null;
let isStreaming = false;

const hasUnsavedWork = () => znode.hasUnsavedEdits() || create.hasDraft() || users.holdsNewToken();

addEventListener("click", event => event.detail > 1 && ignore(event), { capture: true });
addEventListener("keydown", event => event.repeat && event.key === "Enter" && !event.target.closest("textarea") && ignore(event), { capture: true });
signIn().then(start);

/** The second half of a double click, or a held Enter, would act on a control that the user has not seen yet. */
function ignore(event) {
  event.preventDefault();
  event.stopPropagation();
}

function start(token) {
  $("sidebar").hidden = document.querySelector("main").hidden = false;
  [purged, overview, tree, znode, create, search, past, undo, recipes, changes, clients, load, users, quotas].forEach(module => module.start());
  $("menu").addEventListener("click", () => showMenu($("menu").ariaExpanded !== "true"));
  $("views").addEventListener("click", () => showMenu(false));
  $("leave").addEventListener("click", leave);
  addEventListener("keydown", onKey);
  addEventListener("hashchange", navigate);
  addEventListener("beforeunload", event => isSignedIn() && hasUnsavedWork() && event.preventDefault());
  navigate();
  setInterval(() => poll(view), POLL_MILLIS);
  const listen = () => (unsubscribe = subscribe(token, onChange));
  addEventListener("pagehide", () => unsubscribe());
  addEventListener("pageshow", event => event.persisted && listen());
  listen();
}

async function leave() {
  if (!hasUnsavedWork() || await confirmDialog("Sign out and discard your unsaved work?", "Sign out")) {
    signOut();
  }
}

function showMenu(open) {
  $("menu").ariaExpanded = open;
}

/** Escape closes the menu of a narrow window, and a slash moves to the view's search or filter field. */
function onKey(event) {
  if (event.key === "Escape" && $("menu").ariaExpanded === "true") {
    showMenu(false);
    $("menu").focus();
  } else if (event.key === "/" && !event.target.closest("input, textarea, select, dialog, .editor")) {
    const field = $(view).querySelector("[type=search], input.path");
    if (field?.checkVisibility()) {
      event.preventDefault();
      field.focus();
    }
  }
}

/** Shows the peer's id and its warning, if any, such as an unprotected peer port. */
function showStatus({ peer, note }) {
  document.querySelectorAll(".self").forEach(element => (element.textContent = peer));
  $("warning").textContent = escapeInvisible(note ?? "");
}

async function navigate() {
  const wanted = route.current();
  const links = [...$("views").querySelectorAll("a")];
  const chosen = links.find(link => link.dataset.view === wanted.view) ?? links[0];
  const previous = view;
  view = chosen.dataset.view;
  for (const link of links) {
    link.ariaCurrent = link === chosen ? "page" : null;
    $(link.dataset.view).hidden = link !== chosen;
  }
  document.title = chosen.textContent + " · Fluxkeeper";
  if (view !== previous) {
    scrollTo(0, 0);
    $(view).querySelector("h1").focus({ preventScroll: true });
  }
  $("warning").hidden = view === "overview"; // the Overview already shows this warning in its list of problems
  $("poll-error").textContent = "";
  $("client").close();
  poll(view);
  if (view === "past") {
    past.show(wanted);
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

/** Every view polls the status, because the shared stream does not end when this window's token is revoked. */
async function poll(name) {
  if (polling.has(name)) {
    return;
  }
  polling.add(name);
  const failure = await Promise.all([checkStatus(), !document.hidden && POLLED[name]?.refresh()])
    .then(() => "", error => error.message);
  polling.delete(name);
  if (name === view) {
    $("poll-error").textContent = escapeInvisible(failure);
  }
}

async function checkStatus() {
  try {
    showStatus(await get("status"));
    if (isStreaming) {
      showConnection("good", "Live", "");
    }
  } catch (error) {
    if (!error.isAccessDenied) {
      if (isStreaming) {
        showConnection("bad", "No answer", "");
      }
      throw error;
    }
    isStreaming = false;
    unsubscribe();
    showConnection("bad", "Signed out", "Your token is not valid any more. Copy what you need, then sign in again.");
    if (!hasUnsavedWork()) {
      location.reload(); // the reloaded page asks for another token
    }
  }
}

function showConnection(level, state, explanation) {
  $("link").dataset.level = level;
  if ($("link").textContent !== state) { // a screen reader would announce every poll
    $("link").textContent = state;
  }
  $("offline").textContent = escapeInvisible(explanation);
}

/** After a reconnect, all displayed data is reloaded. */
function onChange(event) {
  if (event.type === "BROKEN") {
    isStreaming = false;
    showConnection("bad", "Reconnecting", event.failure + " This page may be out of date until the console has reconnected.");
    poll(view);
    return;
  }
  if (event.type === "BEGIN") {
    isStreaming = true;
    showConnection("good", "Live", "");
    $("poll-error").textContent = "";
  }
  // A znode that is created between RESET and EXACT may arrive only as PRESENT, so reload at both.
  if (["BEGIN", "RESET", "EXACT"].includes(event.type)) {
    purged.checkForPurge();
    tree.reload();
    znode.scheduleReload();
    if (view === "past") {
      past.retry();
    }
  } else if (event.path && event.type !== "PRESENT") {
    if (event.path === purged.PURGE_MARKER) {
      purged.checkForPurge();
    }
    changes.record(event);
    tree.changed(event.path, event.type);
    znode.changed(event.path);
  }
}

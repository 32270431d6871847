// The znode editor. Writes are conditional on the version that was read; on a conflict, the user sees the newer value
// and decides.

import * as history from "./history.js";
import { change, get } from "./peer.js";
import { $, ask, describe, isPlain, laidOut, made, shown, shownInLines, time } from "./text.js";
import { childOf, mark, parentOf } from "./tree.js";

const CONFLICT = 409;
const GONE = 404;
const SOON_MILLIS = 300;

let timer = null;
let lines = 0; // counts requests for lock holders, so that stale responses are ignored
let chosen = null; // the selected path
let seen = null; // the chosen path, once its znode has been shown
let at = null; // the znode as last read, or null

export function start() {
  $("edit").addEventListener("submit", event => act(event, $("said"), save));
  $("remove").addEventListener("click", event => act(event, $("said"), remove));
  $("undo").addEventListener("click", undo);
  $("value").addEventListener("input", buttons);
  $("create").addEventListener("submit", event => act(event, $("create-said"), create));
  history.start((event, path, zxid) => act(event, $("history-said"), () => restore(path, zxid)));
}

async function act(event, said, action) {
  event.preventDefault();
  said.textContent = "";
  try {
    await action();
  } catch (failed) {
    said.textContent = shown(failed.message);
  }
}

const isEdited = () => at !== null && at.text !== null && $("value").value !== forField(at.text);

/** Normalizes line endings as a textarea does. */
const forField = text => text.replace(/\r\n?/g, "\n");

/** Restores the znode's original line endings. */
const fromField = (typed, text) => (text.includes("\r\n") ? typed.replaceAll("\n", "\r\n") : typed);

const hasMixedLineEnds = text => fromField(forField(text), text) !== text;

export async function show(path) {
  if (isEdited() && (path === at.path || !await ask(`Leave ${at.path} without saving?`, "Leave"))) {
    return;
  }
  chosen = path;
  seen = null;
  mark(path);
  await read(path);
}

/** Loads and shows the znode, unless another one is selected before the response arrives. */
async function read(path) {
  try {
    const now = await get("znode", { path });
    if (chosen === path) {
      fill(now);
    }
  } catch (failed) {
    if (chosen === path) {
      empty(path, failed.message);
    }
  }
}

function empty(path, why) {
  at = null;
  $("path").textContent = shown(path);
  $("content").hidden = true;
  say(why);
  history.show(path, null);
}

function undo() {
  fill(at);
  again(); // it may have changed during editing
}

/** Reloads if the change affects the selected znode. Curator's semaphore keeps its queue two levels down. */
export function changed(path) {
  if (path === chosen || parentOf(path) === chosen || !$("line").hidden && parentOf(parentOf(path)) === chosen) {
    again();
  }
}

/** Reloads the znode after a short delay, without overwriting unsaved edits. */
export function again() {
  timer ??= setTimeout(() => {
    timer = null;
    readAgain();
  }, SOON_MILLIS);
}

async function readAgain() {
  const before = at;
  const path = chosen;
  if (path === null) {
    return;
  }
  const isStillShown = () => at === before && chosen === path;
  try {
    const now = await get("znode", { path });
    if (!isStillShown()) {
      again(); // the view changed during the request, and may be stale
    } else if (!isEdited() || at.path !== path) {
      fill(now);
    } else {
      say(now.stat.mzxid === before.stat.mzxid ? "" : `This znode has ${whatBecameOf(before, now)}.`);
      line(now);
    }
  } catch (failed) {
    if (failed.status === GONE && isStillShown()) {
      missing(path, failed.message);
    }
  }
}

/** Reports a missing znode as deleted only if it was displayed before. */
function missing(path, why) {
  if (seen !== path) {
    empty(path, why);
  } else if (isEdited()) {
    say("This znode has been deleted.");
  } else {
    empty(path, "This znode has been deleted.");
  }
}

const whatBecameOf = (before, now) => (now.stat.czxid === before.stat.czxid
  ? `changed meanwhile: it is at version ${now.stat.version}`
  : "been deleted and created again");

function say(news) {
  $("news").hidden = !news;
  $("news").textContent = shown(news);
}

function fill(znode) {
  if (at?.path !== znode.path) {
    $("line").hidden = true;
  }
  at = znode;
  seen = znode.path;
  say("");
  $("content").hidden = false;
  $("path").textContent = shown(znode.path);
  $("version").textContent = `version ${znode.stat.version}, ${znode.stat.dataLength} bytes`;
  const isText = znode.text !== null || znode.data === null;
  at.text = isText ? znode.text ?? "" : null;
  $("value").value = isText ? at.text : hex(znode.data);
  $("value").readOnly = !isText || !znode.whole || hasMixedLineEnds(at.text);
  $("value-hint").textContent = hint(znode, isText);
  $("said").textContent = "";
  buttons();
  layOut(at.text);
  stat(znode);
  line(znode);
  history.show(znode.path, znode.stat.mzxid);
}

function hint(znode, isText) {
  if (!znode.whole) {
    return "Only the first bytes are shown. The value is too large to edit here.";
  }
  if (!isText) {
    return "The value is binary. It is shown in hex and cannot be edited here.";
  }
  if (hasMixedLineEnds(at.text)) {
    return "The value has line endings that the editor cannot preserve, so it cannot be edited here.";
  }
  return isPlain(at.text) ? "" : "The value has invisible characters. The JSON view shows them escaped.";
}

const hex = data => [...atob(data).slice(0, 4096)]
  .map(byte => byte.charCodeAt(0).toString(16).padStart(2, "0"))
  .join(" ");

function buttons() {
  $("save").disabled = $("undo").disabled = !isEdited();
}

function layOut(text) {
  let json = null;
  try {
    const value = JSON.parse(text);
    json = typeof value === "object" && value !== null ? laidOut(text) : null;
  } catch (noJson) {
    // not JSON: shown below as a JSON string if it has invisible characters
  }
  json ??= text !== null && !isPlain(text) ? JSON.stringify(text) : null;
  $("json").hidden = json === null;
  $("laid-out").textContent = shownInLines(json ?? "");
}

function stat({ stat, acl }) {
  describe($("stat"), {
    "Created": `${time(stat.ctime)}, at zxid ${stat.czxid}`,
    "Changed": `${time(stat.mtime)}, at zxid ${stat.mzxid}`,
    "Versions": `data ${stat.version}, children ${stat.cversion}, ACL ${stat.aversion}`,
    "Children": stat.numChildren,
    "Owner session": stat.ephemeralOwner ?? "none (persistent)",
    "ACL": acl,
  });
}

/** Shows the holders and waiters of a lock or election. */
async function line({ path, stat }) {
  const asked = ++lines;
  const { items = [], more = 0, failure } = stat.numChildren === 0
    ? {}
    : await get("holders", { path }).catch(failed => ({ failure: failed.message }));
  if (asked !== lines) {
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

/** Includes the czxid in the write's condition, because versions restart when a znode is recreated. */
const exactly = ({ path, stat }) => ({ path, version: stat.version, czxid: stat.czxid });

async function save() {
  const { path } = at;
  const value = fromField($("value").value, at.text);
  for (let known = at; ;) {
    try {
      await change("PUT", "znode", exactly(known), value);
      break;
    } catch (failed) {
      if (failed.status !== CONFLICT) {
        throw failed;
      }
    }
    const now = await get("znode", { path });
    if (!await ask(`${path} has ${whatBecameOf(known, now)}. Overwrite this?`, "Overwrite", now.text ?? "(binary data)")) {
      return;
    }
    known = now;
  }
  await read(path);
}

async function restore(path, zxid) {
  const known = at;
  const value = await history.valueAt(path, zxid);
  const question = known ? `Set ${path} to this value?` : `Create ${path} with this value? It will be persistent and open to everyone.`;
  if (await ask(question, "Restore", history.textOf(value))) {
    await (known ? change("PUT", "znode", exactly(known), value) : change("POST", "znode", { path, parents: 1 }, value));
    await read(path);
  }
}

async function remove() {
  const known = at;
  if (await ask(`Permanently delete ${known.path}?`, "Delete")) {
    await change("DELETE", "znode", exactly(known));
    at = null;
    await show(parentOf(known.path));
  }
}

async function create() {
  const path = childOf(at.path, $("child").value);
  await change("POST", "znode", { path }, $("child-value").value);
  $("create").reset();
  await show(path);
}

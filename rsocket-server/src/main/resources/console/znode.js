// One znode. It is changed by the version that was read: if there is a newer one, whoever saves sees it, and decides.

import { change, get } from "./peer.js";
import { $, ask, describe, isPlain, laidOut, made, shown, shownInLines, time } from "./text.js";
import { childOf, mark, parentOf } from "./tree.js";

const CONFLICT = 409;
const GONE = 404;
const SOON_MILLIS = 300;

let timer = null;
let lines = 0; // how often a line was asked for: the last answer counts
let chosen = null; // the path that was asked for last
let seen = null; // the chosen path, once its znode has been shown
let at = null; // the znode as it was read; null for none

export function start() {
  $("edit").addEventListener("submit", event => act(event, $("said"), save));
  $("remove").addEventListener("click", event => act(event, $("said"), remove));
  $("undo").addEventListener("click", undo);
  $("value").addEventListener("input", buttons);
  $("create").addEventListener("submit", event => act(event, $("create-said"), create));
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

/** As a field gives it back, which knows one kind of line end. */
const forField = text => text.replace(/\r\n?/g, "\n");

/** With the line ends that the znode has. */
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

/** Shows what is there now, unless another znode is chosen before the answer comes. */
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
}

function undo() {
  fill(at);
  again(); // it may have changed while somebody was writing
}

/** Curator's semaphore has its line two levels below. */
export function changed(path) {
  if (path === chosen || parentOf(path) === chosen || !$("line").hidden && parentOf(parentOf(path)) === chosen) {
    again();
  }
}

/** Reads it again, in a moment, unless somebody is writing. */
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
      again(); // what was shown meanwhile may be older than this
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

/** Only a znode that was seen here is known to have been deleted. */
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
}

function hint(znode, isText) {
  if (!znode.whole) {
    return "These are its first bytes. It is too long to be changed here.";
  }
  if (!isText) {
    return "This is no text, so it is shown as bytes, and cannot be changed here.";
  }
  if (hasMixedLineEnds(at.text)) {
    return "This has line ends that a field cannot keep, so it cannot be changed here.";
  }
  return isPlain(at.text) ? "" : "This has characters that are not seen. As JSON, they are spelled out.";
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
    // it is shown as a text, if there is more to it than is seen
  }
  json ??= text !== null && !isPlain(text) ? JSON.stringify(text) : null;
  $("json").hidden = json === null;
  $("laid-out").textContent = shownInLines(json ?? "");
}

function stat({ stat, acl }) {
  describe($("stat"), {
    "Created": `${time(stat.ctime)}, by ${stat.czxid}`,
    "Changed": `${time(stat.mtime)}, by ${stat.mzxid}`,
    "Versions": `data ${stat.version}, children ${stat.cversion}, access ${stat.aversion}`,
    "Children": stat.numChildren,
    "Session": stat.ephemeralOwner ?? "none: it stays",
    "Access": acl,
  });
}

/** Who has a lock, or leads, and who waits. */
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
      made("span", `${place.name || "Somebody"} ${place.holds ? "holds" : "waits"}`),
      " ",
      made("span", `session ${place.session}, in line since ${time(place.since)}`, { class: "hint" }));
    return item;
  }));
}

/** Versions begin anew when a znode is created again. */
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
    if (!await ask(`${path} has ${whatBecameOf(known, now)}. Overwrite this?`, "Overwrite", now.text ?? "(no text)")) {
      return;
    }
    known = now;
  }
  await read(path);
}

async function remove() {
  const known = at;
  if (await ask(`Delete ${known.path} for good?`, "Delete")) {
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

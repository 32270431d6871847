// The znode editor. Writes are conditional on the version that was read; on a conflict, the user sees the newer value
// and decides.

import * as acl from "./acl.js";
import * as history from "./history.js";
import * as holders from "./holders.js";
import { change, CONFLICT, exactly, GONE } from "./peer.js";
import { remove } from "./remove.js";
import { childOf, linkTo, openZnode, parentOf } from "./route.js";
import * as stat from "./stat.js";
import { $, ask, isPlain, laidOut, made, reporting, shown, shownInLines, update } from "./text.js";
import { counted, number, size } from "./units.js";
import { download, HEX_BYTES_MAX, hexDump, load, preview, WRITE_BYTES_MAX } from "./value.js";

const SOON_MILLIS = 300;

let timer = null;
let chosen = null; // the selected path
let seen = null; // the chosen path, once its znode has been shown
let at = null; // the znode as last read, or null

export function start() {
  $("edit").addEventListener("submit", reporting("said", () => write(at, fromField($("value").value, at.text))));
  $("remove").addEventListener("click", reporting("said", removeShown));
  $("download").addEventListener("click", reporting("said", () => download(at.path)));
  $("upload").addEventListener("click", () => $("file").click());
  $("file").addEventListener("change", reporting("said", upload));
  $("undo").addEventListener("click", undo);
  $("value").addEventListener("input", buttons);
  $("create").addEventListener("submit", reporting("create-said", create));
  acl.start(readAgain);
  history.start(restore);
}

export const selected = () => chosen;

const isEdited = () => at !== null && at.text !== null && $("value").value !== forField(at.text);

/** Normalizes line endings as a textarea does. */
const forField = text => text.replace(/\r\n?/g, "\n");

/** Restores the znode's original line endings. */
const fromField = (typed, text) => (text.includes("\r\n") ? typed.replaceAll("\n", "\r\n") : typed);

const hasMixedLineEnds = text => fromField(forField(text), text) !== text;

/** Selects a znode, unless the user wants to keep unsaved edits. Resolves to whether it is selected. */
export async function show(path) {
  if (at?.path === path && chosen === path) {
    again();
    return true;
  }
  if ((isEdited() || acl.isEdited()) && !await ask(`Leave ${at.path} without saving?`, "Leave")) {
    return false;
  }
  chosen = path;
  seen = null;
  $("said").textContent = "";
  await read(path);
  return true;
}

/** Loads and shows the znode, unless another one is selected before the response arrives. */
async function read(path) {
  try {
    const now = await load(path, at);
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
  acl.discard();
  showPath(path);
  $("type").textContent = "";
  $("content").hidden = true;
  say(why);
  history.show(path, null);
}

/** Each segment links to its znode. */
function showPath(path) {
  const names = path.split("/");
  update($("path"), path === "/" ? [linkTo(path)] : names.slice(1).map((name, index) =>
    made("span", ["/", linkTo(names.slice(0, index + 2).join("/"), name)])));
}

function undo() {
  $("said").textContent = "";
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
    const now = await load(path, at);
    if (!isStillShown()) {
      again(); // the view changed during the request, and may be stale
    } else if (!isEdited() || at.path !== path) {
      fill(now);
    } else {
      say(now.stat.mzxid === before.stat.mzxid ? "" : `This znode has ${whatBecameOf(before, now)}.`);
      showDetails(now);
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
  showPath(znode.path);
  $("version").textContent = `version ${znode.stat.version}, ${counted(znode.stat.dataLength, "byte")}`;
  $("value").value = znode.text ?? hexDump(znode.bytes);
  $("value").wrap = znode.text === null ? "off" : "soft";
  $("value").readOnly = znode.text === null || !znode.whole || hasMixedLineEnds(znode.text);
  $("value-hint").textContent = hint(znode);
  buttons();
  layOut(znode.text);
  showDetails(znode);
  history.show(znode.path, znode.stat.mzxid);
}

const showDetails = znode => [stat, acl, holders].forEach(section => section.show(znode));

function hint(znode) {
  const first = count => `Showing the first ${number(count)} of ${number(znode.stat.dataLength)} bytes; Download gets them all.`;
  if (znode.text === null) {
    return "The value is binary; Upload replaces it. " + (znode.bytes.length > HEX_BYTES_MAX ? first(HEX_BYTES_MAX) : "");
  }
  if (!znode.whole) {
    return "The value is too large to edit here. " + first(znode.bytes.length);
  }
  if (hasMixedLineEnds(at.text)) {
    return "The value has line endings that the editor cannot preserve, so it cannot be edited here.";
  }
  return isPlain(at.text) ? "" : "The value has invisible characters. The JSON view shows them escaped.";
}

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

async function upload() {
  const known = at;
  const [file] = $("file").files;
  $("file").value = ""; // so that the same file can be chosen again
  if (file.size > WRITE_BYTES_MAX) {
    throw new Error(`An upload must be at most ${size(WRITE_BYTES_MAX)}, but ${file.name} has ${number(file.size)} bytes.`);
  }
  if (await ask(`Replace the value of ${known.path} with ${file.name} (${size(file.size)})?`, "Replace")) {
    await write(known, file);
  }
}

async function write(znode, value) {
  const { path } = znode;
  for (let known = znode; ;) {
    try {
      await change("PUT", "znode", exactly(known), value);
      break;
    } catch (failed) {
      if (failed.status !== CONFLICT) {
        throw failed;
      }
    }
    const now = await load(path, at);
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
  if (await ask(question, "Restore", preview(value))) {
    await (known ? change("PUT", "znode", exactly(known), value) : change("POST", "znode", { path, parents: 1 }, value));
    await read(path);
  }
}

async function removeShown() {
  const { path } = at;
  if (await remove(at) && chosen === path) {
    empty(path, "This znode has been deleted.");
    openZnode(parentOf(path));
  }
}

async function create() {
  const path = childOf(at.path, $("child").value);
  await change("POST", "znode", { path }, $("child-value").value);
  $("create").reset();
  openZnode(path);
}

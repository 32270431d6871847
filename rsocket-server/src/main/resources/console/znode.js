// The znode editor. Writes are conditional on the version that was read; on a conflict, the user sees the newer value
// and decides.

import * as acl from "./acl.js";
import * as create from "./create.js";
import { confirmDialog } from "./dialog.js";
import { Editor } from "./editor.js";
import * as history from "./history.js";
import * as holders from "./holders.js";
import { move } from "./move.js";
import { change, CONFLICT, ifUnchanged, NOT_FOUND } from "./peer.js";
import { remove } from "./remove.js";
import { openBeforeDeletion } from "./review.js";
import { linkTo, openZnode, parentOf, pastLocationOf } from "./route.js";
import * as stat from "./stat.js";
import { startTabs } from "./tabs.js";
import { $, createElement, escapeInvisible, escapeInvisibleInLines, formatJson, isPlain, reporting, update } from "./text.js";
import { counted, number, size } from "./units.js";
import { decode, download, HEX_BYTES_MAX, hexDump, isJsonDocument, jsonError, load, preview, WRITE_BYTES_MAX } from "./value.js";

const RELOAD_DELAY_MILLIS = 300;
const BUILT_IN = ["/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"];
const DELETED = "This znode has been deleted.";

const editor = new Editor("value", "Value", 14);

let timer = null;
let selectedPath = null; // the path that the user selected; its znode may still be loading
let displayedPath = null; // the selected path if its znode has been displayed, otherwise null
let loaded = null; // the znode that the editor's text is based on, or null
let newest = null; // differs from `loaded` if the znode changed while the user was editing; null if it was deleted
let saving = false;
let unanswered = null; // the last write whose outcome is unknown, as the arguments of put()
let isStale = false; // whether the last read has failed

export function start() {
  $("edit").addEventListener("submit", reporting("error", save));
  $("remove").addEventListener("click", reporting("error", removeShown));
  $("move").addEventListener("click", reporting("error", moveShown));
  $("download").addEventListener("click", reporting("error", () => download(loaded.path)));
  $("upload").addEventListener("click", () => $("file").click());
  $("file").addEventListener("change", reporting("error", upload));
  $("undo").addEventListener("click", undo);
  editor.onChange(updateButtons);
  $("new").addEventListener("click", () => create.open(loaded.path));
  $("restore-deleted").addEventListener("click", reporting("restore-error", () => openBeforeDeletion(selectedPath)));
  startTabs($("tabs"), history.reload);
  acl.start(reload);
  history.start(restore);
}

export const selected = () => selectedPath;

const isEdited = () => loaded !== null && loaded.text !== null && editor.text !== forField(loaded.text);

export const hasUnsavedEdits = () => isEdited() || acl.isEdited();

const editsWarning = hasEdits => (hasEdits ? " Your unsaved edits are discarded." : "");

/** Normalizes line endings as the editor does. */
const forField = text => text.replace(/\r\n?/g, "\n");

/** Restores the znode's original line endings. */
const fromField = (typed, text) => (text.includes("\r\n") ? typed.replaceAll("\n", "\r\n") : typed);

const hasMixedLineEnds = text => fromField(forField(text), text) !== text;

/**
 * Selects a znode, unless the user chooses to stay with unsaved edits. Resolves to true if the znode is now selected.
 */
export async function show(path) {
  if (loaded?.path === path && selectedPath === path) {
    scheduleReload();
    return true;
  }
  if (hasUnsavedEdits() && !await confirmDialog(`Leave ${loaded.path} without saving?`, "Leave")) {
    return false;
  }
  selectedPath = path;
  displayedPath = null;
  $("error").textContent = "";
  $("restore-error").textContent = "";
  setLoading(true);
  await read(path);
  return true;
}

/** Until the selected znode arrives, the panel shows the previous one, so none of its buttons may work. */
function setLoading(loading) {
  $("znode").inert = $("znode").ariaBusy = loading;
}

/** Loads and shows the znode, unless another one is selected before the response arrives. */
async function read(path) {
  try {
    const now = await load(path, loaded);
    if (selectedPath === path) {
      fill(now);
    }
  } catch (error) {
    if (selectedPath === path) {
      isStale = error.status !== NOT_FOUND;
      empty(path, error.message, isStale ? "unknown" : "missing");
    }
  }
}

/** Retries a read that has failed. */
export function refresh() {
  if (isStale) {
    scheduleReload();
  }
}

function empty(path, reason, state = "missing") {
  loaded = newest = null;
  editor.show("", "");
  showJson(null);
  acl.discard();
  showPath(path);
  $("znode").dataset.state = state;
  $("gone").hidden = state !== "missing";
  showNotice(reason);
  history.show(path, null);
}

/** Shows the path as breadcrumbs, in which each segment links to its znode. */
function showPath(path) {
  const names = path.split("/");
  setLoading(false);
  $("to-past").href = pastLocationOf(path);
  update($("path"), path === "/" ? [linkTo(path)] : names.slice(1).map((name, index) =>
    createElement("span", ["/", linkTo(names.slice(0, index + 2).join("/"), name)])));
}

function undo() {
  $("error").textContent = "";
  if (newest === null) {
    empty(loaded.path, DELETED);
  } else {
    fill(newest);
  }
}

/**
 * Reloads the selected znode if it or one of its children has changed. While lock holders are shown, a changed
 * grandchild also causes a reload, because Curator's semaphore keeps its queue at that depth.
 */
export function changed(path) {
  if (path === selectedPath || parentOf(path) === selectedPath || !$("line").hidden && parentOf(parentOf(path)) === selectedPath) {
    scheduleReload();
  }
}

/** Reloads the znode after a short delay, without overwriting unsaved edits. */
export function scheduleReload() {
  timer ??= setTimeout(() => {
    timer = null;
    reload();
  }, RELOAD_DELAY_MILLIS);
}

async function reload() {
  const before = loaded;
  const path = selectedPath;
  if (path === null) {
    return;
  }
  const isStillShown = () => loaded === before && selectedPath === path;
  isStale = false;
  try {
    const now = await load(path, loaded);
    if (!isStillShown() || saving) {
      scheduleReload(); // this result may be older than the displayed znode, or report this window's own write
    } else if (unanswered && displayedPath === path && isResultOf(unanswered, now)) {
      $("error").textContent = "";
      showWritten(now, unanswered.typed);
    } else if (!isEdited() || loaded.path !== path) {
      fill(now);
    } else {
      showNotice(now.stat.mzxid === before.stat.mzxid ? "" : `This znode has ${describeChange(before, now)}.`);
      showDetails(now);
    }
  } catch (error) {
    if (error.status !== NOT_FOUND) {
      isStale = true;
    } else if (isStillShown()) {
      missing(path, error.message);
    }
  }
}

/** Shows that the znode does not exist. If it was displayed earlier, the message says that it has been deleted. */
function missing(path, reason) {
  if (displayedPath !== path) {
    empty(path, reason);
  } else if (isEdited()) {
    newest = null;
    showJson(null);
    showNotice(DELETED);
  } else {
    empty(path, DELETED);
  }
}

const describeChange = (before, now) => (now.stat.czxid === before.stat.czxid
  ? `changed meanwhile: it is now at version ${now.stat.version}`
  : "been deleted and created again");

function showNotice(notice) {
  $("news").hidden = !notice;
  $("news").textContent = escapeInvisible(notice);
}

function fill(znode) {
  if (loaded?.path !== znode.path) {
    $("line").hidden = true;
  }
  loaded = znode;
  displayedPath = znode.path;
  showNotice("");
  $("znode").dataset.state = "exists";
  $("gone").hidden = true;
  $("move").hidden = $("remove").hidden = BUILT_IN.includes(znode.path);
  showPath(znode.path);
  editor.show(znode.path, forField(znode.text ?? hexDump(znode.bytes)), {
    readOnly: znode.text === null || !znode.whole || hasMixedLineEnds(znode.text),
    wrap: znode.text !== null,
  });
  describeValue(znode);
  showDetails(znode);
}

function describeValue(znode) {
  $("version").textContent = `version ${znode.stat.version}, ${counted(znode.stat.dataLength, "byte")}`;
  $("value-hint").textContent = hint(znode);
  updateButtons();
}

/** Shows the parts that follow the znode even while its value is being edited. */
function showDetails(znode) {
  newest = znode;
  showJson(znode.text);
  history.show(znode.path, znode.stat.mzxid);
  [stat, acl, holders].forEach(section => section.show(znode));
}

function hint(znode) {
  const first = count => `Showing the first ${number(count)} of ${number(znode.stat.dataLength)} bytes; use Download to get the whole value.`;
  if (znode.text === null) {
    return "The value is binary; use Upload to replace it. " + (znode.bytes.length > HEX_BYTES_MAX ? first(HEX_BYTES_MAX) : "");
  }
  if (!znode.whole) {
    return "The value is too large to edit here. " + first(znode.bytes.length);
  }
  if (hasMixedLineEnds(loaded.text)) {
    return "The value cannot be edited here, because the editor cannot preserve its line endings.";
  }
  return isPlain(loaded.text) ? "" : "The value has invisible characters. The JSON view shows them escaped.";
}

function updateButtons() {
  $("save").disabled = $("undo").disabled = saving || !isEdited();
}

function showJson(text) {
  let json = null;
  try {
    const value = JSON.parse(text);
    json = typeof value === "object" && value !== null ? formatJson(text) : null;
  } catch (noJson) {
    // The value is not JSON. If it has invisible characters, the next statement shows it as a JSON string.
  }
  json ??= text !== null && !isPlain(text) ? JSON.stringify(text) : null;
  $("json").hidden = json === null;
  $("formatted-json").textContent = escapeInvisibleInLines(json ?? "");
}

async function save() {
  const known = loaded;
  const text = fromField(editor.text, known.text);
  if (await mayReplace(known, text)) {
    await write(known, new TextEncoder().encode(text));
  }
}

/** Asks before invalid JSON replaces a JSON object or array, because the programs that read the znode would fail. */
async function mayReplace(znode, text) {
  const error = znode.whole && isJsonDocument(znode.text) ? jsonError(text) : null;
  return error === null
    || confirmDialog(`${znode.path} holds valid JSON, but the new value is not valid JSON. Save it anyway?`, "Save anyway", error);
}

async function upload() {
  const known = loaded;
  const [file] = $("file").files;
  $("file").value = ""; // so that the same file can be chosen again
  if (file.size > WRITE_BYTES_MAX) {
    throw new Error(`An upload must be at most ${size(WRITE_BYTES_MAX)}, but ${file.name} has ${number(file.size)} bytes.`);
  }
  if (await confirmDialog(`Replace the value of ${known.path} with ${file.name} (${size(file.size)})?${editsWarning(isEdited())}`, "Replace")
    && await mayReplace(known, await file.text())) {
    await write(known, new Uint8Array(await file.arrayBuffer()));
  }
}

async function write(znode, bytes) {
  const { path } = znode;
  const typed = editor.text;
  for (let known = znode; ;) {
    const attempt = { known, bytes, typed };
    try {
      return await put(attempt);
    } catch (error) {
      if (error.mayHaveBeenApplied) {
        unanswered = attempt;
        scheduleReload();
      }
      if (error.status !== CONFLICT) {
        throw error;
      }
    }
    const now = await load(path, loaded);
    if (isResultOf(attempt, now)) { // a browser resends a request whose connection was closed
      return showWritten(now, typed);
    }
    if (!(unanswered && isResultOf(unanswered, now))
      && !await confirmDialog(`${path} has ${describeChange(known, now)}. Overwrite this?`, "Overwrite", now.text ?? "(binary data)")) {
      return;
    }
    known = now;
  }
}

/** Whether the znode is exactly as this write would have left it. */
const isResultOf = ({ known, bytes }, now) => now.path === known.path && now.stat.czxid === known.stat.czxid
  && now.stat.version === known.stat.version + 1 && now.stat.dataLength === bytes.length && bytes.every((byte, index) => byte === now.bytes[index]);

async function put({ known, bytes, typed }) {
  saving = true;
  updateButtons();
  try {
    const { stat: written } = await change("PUT", "znode", ifUnchanged(known), bytes);
    showWritten({ ...known, stat: written, bytes, whole: true, text: decode(bytes, true) }, typed);
  } finally {
    saving = false;
    updateButtons();
  }
}

/** Shows this window's write. If the editor's text is no longer `typed`, it stays, as an edit of the written version. */
function showWritten(saved, typed) {
  unanswered = null;
  if (displayedPath !== saved.path) {
    return;
  }
  if (editor.text === typed) {
    fill(saved);
  } else if (saved.text !== null) {
    loaded = saved;
    describeValue(saved);
    showDetails(saved);
  }
  scheduleReload();
}

async function restore(path, zxid) {
  const known = loaded;
  const value = await history.valueAt(path, zxid);
  if (await confirmDialog(`Set ${path} to this value?${editsWarning(isEdited())}`, "Restore", preview(value))
    && await mayReplace(known, decode(value, true) ?? "")) {
    await write(known, value);
  }
}

async function moveShown() {
  const { path } = loaded;
  const to = await move(path, editsWarning(hasUnsavedEdits()));
  if (to !== null && selectedPath === path) {
    empty(path, "This znode has been moved.");
    openZnode(to);
  }
}

async function removeShown() {
  const { path } = loaded;
  if (await remove(loaded, editsWarning(hasUnsavedEdits())) && selectedPath === path) {
    empty(path, DELETED);
    openZnode(parentOf(path));
  }
}

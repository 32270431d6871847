// The past values of the selected znode. Loading them scans the change log, so they are loaded only while the History
// tab is selected.

import { get } from "./peer.js";
import { onPurge } from "./purged.js";
import { openBeforeDeletion } from "./review.js";
import { open } from "./route.js";
import * as story from "./story.js";
import { $, badge, button, createElement, escapeInvisible, escapeInvisibleInLines, reporting } from "./text.js";
import { counted, pointBefore, time } from "./units.js";
import { bytesOf, preview, saveAs } from "./value.js";

const ITEMS_PER_CLICK = 20;
const PREVIEW_CHARACTERS = 200;
const TYPES = { CREATED: ["created", "good"], DATA_CHANGED: ["changed", "info"], DELETED: ["deleted", "bad"] };

let view = null; // the selected path, the mzxid of its current value, and the zxid of the next page
let onRestore = null;

export function start(restore) {
  onRestore = restore;
  onPurge(reload);
  $("older").addEventListener("click", load);
}

/** Selects the znode whose history is shown. `mzxid` is null if the znode does not exist. */
export function show(path, mzxid) {
  if (view?.path !== path || view.mzxid !== mzxid) {
    view = { path, mzxid };
    reload();
  }
}

export function reload() {
  view &&= { ...view, next: null }; // replacing the view object makes a running load() stop
  $("revisions").replaceChildren();
  $("history-error").textContent = "";
  if (view && !$("history").hidden) {
    load();
  }
}

async function load() {
  const loading = view;
  const { path } = loading;
  $("older").hidden = true;
  $("reach").textContent = "Searching the change log …";
  try {
    let found = 0;
    let page;
    do {
      page = await get("history", loading.next ? { path, at: loading.next } : { path });
      if (view !== loading) {
        return;
      }
      $("revisions").append(...page.items.map(item => revision(path, item)));
      found += page.items.length;
      loading.next = page.next;
    } while (page.next && found < ITEMS_PER_CLICK);
    $("older").hidden = !page.next;
    $("reach").textContent = page.next ? "" : `The history begins at zxid ${page.keptFrom}. Earlier changes are not kept.`;
  } catch (error) {
    if (view === loading) {
      $("reach").textContent = escapeInvisible(error.message);
    }
  }
}

function revision(path, { zxid, type, stat, data }) {
  const item = createElement("li");
  const details = stat ? `${time(stat.mtime)} · version ${stat.version} · ${counted(stat.dataLength, "byte")} · ` : "";
  item.append(createElement("span", [badge(...TYPES[type]), ` ${details}zxid ${zxid}`], { class: "hint" }));
  const action = (text, label, run) => button(text, `${label} at zxid ${zxid}`, reporting("history-error", run));
  const actions = createElement("div", null, { class: "actions" });
  if (zxid === view.mzxid) {
    actions.append(createElement("span", "current", { class: "hint" }));
  } else if (stat && view.mzxid !== null) {
    actions.append(action("Restore value …", "Restore value", () => onRestore(path, zxid)));
  } else if (stat) {
    // The change log has no ACLs, so only a revert may create the znode again.
    actions.append(action("Download", "Download value", async () => saveAs(path, await valueAt(path, zxid))));
  }
  actions.append(type === "DELETED"
    ? action("Before this delete …", "Before this delete", () => openBeforeDeletion(path, zxid))
    : action("Before this change …", "Before this change", () =>
      open(story.locationOf(path, pointBefore(zxid), stat && { timeMillis: stat.mtime, cause: `version ${stat.version} was written` }))));
  item.append(actions);
  if (stat) {
    const text = preview(bytesOf(data));
    const start = escapeInvisibleInLines(text.length > PREVIEW_CHARACTERS ? text.slice(0, PREVIEW_CHARACTERS) + " …" : text);
    item.append(Object.assign(createElement("pre"), { textContent: start, hidden: text === "" }));
  }
  return item;
}

/** Returns the complete value that transaction `zxid` wrote to the znode. A large value takes several requests. */
export async function valueAt(path, zxid) {
  let value = null;
  let offset = 0;
  do {
    const [item] = (await get("history", { path, at: zxid, limit: 1, offset })).items;
    if (item?.zxid !== zxid || !item.data && item.stat.dataLength > 0) {
      throw new Error("This value is no longer available.");
    }
    const part = bytesOf(item.data);
    value ??= new Uint8Array(item.stat.dataLength);
    value.set(part, offset);
    offset += part.length;
  } while (offset < value.length);
  return value;
}

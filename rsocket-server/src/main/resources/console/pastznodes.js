// Lists what has changed in a subtree since a point in time, and the subtree as it was then. Values and children are
// loaded when the user opens their znode.

import { get } from "./peer.js";
import { $, button, createElement, escapeInvisible, escapeInvisibleInLines } from "./text.js";
import { counted, duration, number, time } from "./units.js";
import { bytesOf, decode, hexDump, HEX_BYTES_MAX, load, saveAs } from "./value.js";

const ITEMS_PER_CLICK = 50;
const SHOWN_BYTES_MAX = 256 << 10;

/** `root` is the entry of the path itself, or undefined if it did not exist. */
export function show(path, at, root) {
  $("past-changes").replaceChildren(
    pagedList({ path, at, changed: 1 }, entry => change(entry, at), "Nothing has changed since then."));
  const tree = root ? pastZnode(root, at, path) : createElement("p", `${path} did not exist then, or was ephemeral.`, { class: "hint" });
  tree.toggleAttribute("open", Boolean(root));
  $("past-tree").replaceChildren(tree);
}

/** Creates a list that loads pages of the past on demand. `render` returns null for an entry to leave out. */
function pagedList(parameters, render, whenEmpty) {
  const list = createElement("ul");
  const status = createElement("p", null, { class: "hint", role: "status" });
  const more = button("Show more", `Show more of ${parameters.path}`, loadMore);
  let after;

  async function loadMore() {
    const first = list.children.length;
    more.hidden = true;
    status.textContent = "Loading …";
    try {
      do {
        const page = await get("past", { ...parameters, ...after && { after } });
        list.append(...page.items.map(render).filter(Boolean).map(item => createElement("li", item)));
        after = page.next;
      } while (after !== null && list.isConnected && list.children.length < first + ITEMS_PER_CLICK);
      status.textContent = list.children.length === 0 ? whenEmpty : "";
    } catch (error) {
      status.textContent = escapeInvisible(error.message);
    }
    more.hidden = after === null;
    if (first > 0) {
      list.children[first]?.querySelector("summary").focus();
    }
  }

  loadMore();
  return createElement("div", [list, status, more]);
}

/** Creates a section whose content is loaded when it is first opened. */
function lazyDetails(summary, path, content) {
  const details = createElement("details", createElement("summary", summary), { "data-path": path });
  details.addEventListener("toggle", async () => {
    details.append(await content().catch(error => createElement("p", error.message, { class: "error" })));
  }, { once: true });
  return details;
}

function change(entry, at) {
  const summary = [createElement("span", entry.path, { class: "path" }), " ", createElement("span", difference(entry), { class: "badge" })];
  return lazyDetails(summary, entry.path, async () => createElement("div", [
    createElement("div", [createElement("strong", "Then"), await pastValue(entry, at)]),
    createElement("div", [createElement("strong", "Now"), await currentValue(entry)]),
  ], { class: "sides" }));
}

function difference({ status, then, now, sameData }) {
  if (status !== "KNOWN") {
    return "not kept";
  }
  if (!then || !now) {
    return then ? "deleted" : "created";
  }
  const parts = [!sameData && "value", String(then.acl) !== String(now.acl) && "ACL", typeOf(then) !== typeOf(now) && "type"];
  return parts.filter(Boolean).join(" and ") + " changed";
}

function pastZnode(entry, at, name) {
  const { path } = entry;
  const child = each => (each.path === path ? null : pastZnode(each, at, each.path.slice(each.path.lastIndexOf("/") + 1)));
  return lazyDetails(createElement("span", name, { class: "path" }), path, async () =>
    createElement("div", [await pastValue(entry, at), pagedList({ path, at, depth: 1 }, child, "")], { class: "nested" }));
}

const absent = text => createElement("p", text, { class: "hint" });
const typeOf = ({ type, ttlMillis }) => (ttlMillis === null ? type : `TTL ${duration(ttlMillis)}`);

async function pastValue({ path, status, then }, at) {
  if (!then) {
    return absent(status === "KNOWN" ? "The znode did not exist." : "This version of the znode is not kept.");
  }
  const element = describeValue(then, await pastBytes(path, at, then, SHOWN_BYTES_MAX));
  if (then.stat.dataLength > 0) {
    element.append(button("Download", `Download the past value of ${path}`, () =>
      pastBytes(path, at, then, Infinity).then(bytes => saveAs(path, bytes), error => element.append(absent(error.message)))));
  }
  return element;
}

async function currentValue({ path, status, now }) {
  if (!now && status === "KNOWN") {
    return absent("The znode does not exist.");
  }
  const znode = await load(path, null, SHOWN_BYTES_MAX);
  return describeValue(znode, znode.bytes);
}

/** Reads up to `bytesMax` bytes of a past value, whose start came with its entry. */
async function pastBytes(path, at, { stat, data }, bytesMax) {
  const bytes = new Uint8Array(Math.min(stat.dataLength, bytesMax));
  for (let offset = 0; offset < bytes.length;) {
    const part = bytesOf(offset === 0 ? data : (await get("past", { path, at, depth: 0, limit: 1, offset })).items[0]?.then?.data);
    if (part.length === 0) {
      throw new Error("This value is no longer available.");
    }
    bytes.set(part.subarray(0, bytes.length - offset), offset);
    offset += part.length;
  }
  return bytes;
}

function describeValue(znode, bytes) {
  const { stat, acl } = znode;
  const text = decode(bytes, bytes.length >= stat.dataLength);
  const shown = text === null ? Math.min(bytes.length, HEX_BYTES_MAX) : bytes.length;
  const value = createElement("pre");
  value.textContent = text === null ? hexDump(bytes) : escapeInvisibleInLines(text);
  return createElement("div", [
    absent(`${typeOf(znode)}, version ${stat.version}, ${counted(stat.dataLength, "byte")}, written ${time(stat.mtime)}`),
    createElement("p", acl.flatMap(entry => [createElement("span", entry, { class: "badge" }), " "])),
    value,
    absent(shown < stat.dataLength ? `Showing the first ${number(shown)} bytes.` : ""),
  ]);
}

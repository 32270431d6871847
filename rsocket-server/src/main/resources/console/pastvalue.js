// Shows a znode as it was, alone or compared with what it is now.

import { diff } from "./diff.js";
import { get, NOT_FOUND } from "./peer.js";
import { button, createElement, escapeInvisible, escapeInvisibleInLines } from "./text.js";
import { counted, duration, number, time } from "./units.js";
import { bytesOf, decode, hexDump, HEX_BYTES_MAX, load, saveAs } from "./value.js";

const SHOWN_BYTES_MAX = 256 << 10;

const hint = content => createElement("p", content, { class: "hint" });
const typeOf = ({ type, ttlMillis }) => (ttlMillis === null ? type : `TTL ${duration(ttlMillis)}`);
const facts = ({ stat }) => `version ${stat.version}, ${counted(stat.dataLength, "byte")}, written ${time(stat.mtime)}`;
const attributes = znode => [`type ${typeOf(znode)}`, ...znode.acl.map(entry => "ACL " + escapeInvisible(entry))].join("\n");

/** Resolves to elements that show how going back to `at` changes the znode. */
export async function compare(path, at) {
  const [entry, now] = await Promise.all([
    get("past", { path, at, depth: 0, limit: 1 }).then(({ items }) => items[0]),
    load(path, null, SHOWN_BYTES_MAX).catch(error => (error.status === NOT_FOUND ? null : Promise.reject(error))),
  ]);
  if (entry && entry.status !== "KNOWN") {
    return [hint("This version of the znode is not kept.")];
  }
  if (!entry?.then && !now) {
    return [hint("This znode did not exist yet when the deletion began. It comes back with the value that it was deleted with.")];
  }
  const then = entry?.then && { ...entry.then, bytes: await pastBytes(path, at, entry.then, SHOWN_BYTES_MAX) };
  const [before, after] = [now, then].map(znode => (znode ? textOf(znode) : { text: "", cut: "" }));
  const side = (kind, name, znode, absent) => createElement("span", [createElement("strong", name), " ", znode ? facts(znode) : absent], { class: kind });
  return [
    createElement("div", [
      side("removed", "Now", now, "does not exist"), side("added", "Then", then, "did not exist"), ...downloads(path, at, then),
    ], { class: "sides" }),
    before.text === after.text ? hint(before.text === "" ? "The value is empty." : before.cut ? "The values begin alike." : "The value is the same.") : diff(before.text, after.text),
    hint(before.cut || after.cut),
    now && then && attributes(now) !== attributes(then) ? diff(attributes(now), attributes(then)) : hint(attributes(then || now).split("\n").join(" · ")),
  ];
}

/** Resolves to elements that show the znode of an entry of the past. */
export async function pastValue({ path, status, then }, at) {
  if (!then) {
    return [hint(status === "KNOWN" ? "The znode did not exist." : "This version of the znode is not kept.")];
  }
  const { text, cut } = textOf({ ...then, bytes: await pastBytes(path, at, then, SHOWN_BYTES_MAX) });
  return [
    createElement("div", [[facts(then), ...attributes(then).split("\n")].join(" · "), ...downloads(path, at, then)], { class: "sides" }),
    Object.assign(createElement("pre"), { textContent: escapeInvisibleInLines(text), hidden: text === "" }),
    hint(cut),
  ];
}

/** Returns the value as text or as a hex dump, and a note if that is only its start. */
function textOf({ stat, bytes }) {
  const text = decode(bytes, bytes.length >= stat.dataLength);
  const shown = text === null ? Math.min(bytes.length, HEX_BYTES_MAX) : bytes.length;
  return { text: text ?? hexDump(bytes), cut: shown < stat.dataLength ? `Showing only the first ${number(shown)} bytes.` : "" };
}

function downloads(path, at, then) {
  if (!then?.stat.dataLength) {
    return [];
  }
  const element = button("Download", `Download the past value of ${path}`, () =>
    pastBytes(path, at, then, Infinity).then(bytes => saveAs(path, bytes), error => element.replaceWith(escapeInvisible(error.message))));
  return [Object.assign(element, { className: "quiet" })];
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

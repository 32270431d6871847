// Reads, decodes and downloads the values of znodes.

import { CONFLICT, get } from "./peer.js";
import { createElement } from "./text.js";

/** The size of the largest value that can be written through the admin port. */
export const WRITE_BYTES_MAX = 1 << 20;
export const HEX_BYTES_MAX = 4096;

const HEX_BYTES_PER_LINE = 16;
const ATTEMPTS_MAX = 3;
const DOWNLOAD_MILLIS = 60_000;

export const bytesOf = data => Uint8Array.from(atob(data ?? ""), byte => byte.charCodeAt(0));

/**
 * Decodes UTF-8 text, or returns null for binary data. If `whole` is false, the bytes are only the start of the value,
 * and may end in the middle of a character.
 */
export function decode(bytes, whole) {
  try {
    return bytes.includes(0) ? null : new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: !whole });
  } catch (binary) {
    return null;
  }
}

/** Returns the parser's complaint about the text, or null if the text is valid JSON. */
export function jsonError(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return error.message;
  }
}

/** Whether the text is a JSON object or array. A number or a word such as true may be JSON only by accident. */
export const isJsonDocument = text => text !== null && /^\s*[{[]/.test(text) && jsonError(text) === null;

export const preview = bytes => decode(bytes, false) ?? "(binary data)";

/**
 * Reads a znode and up to `bytesMax` bytes of its value. `known` is the result of an earlier call, or null. Its bytes
 * are reused if the value is large and has not changed.
 */
export async function load(path, known, bytesMax = WRITE_BYTES_MAX) {
  for (let attempt = 1; ; attempt++) {
    const znode = await get("znode", { path });
    const isKnown = known?.path === path && known.stat.mzxid === znode.stat.mzxid;
    try {
      const bytes = znode.whole ? bytesOf(znode.data) : isKnown ? known.bytes : await allParts(znode, bytesMax);
      const whole = bytes.length >= znode.stat.dataLength;
      return { ...znode, bytes, whole, text: decode(bytes, whole) };
    } catch (error) {
      if (error.status !== CONFLICT || attempt === ATTEMPTS_MAX) {
        throw error;
      }
    }
  }
}

async function allParts({ path, stat, data }, bytesMax) {
  const bytes = new Uint8Array(Math.min(stat.dataLength, bytesMax));
  for (let offset = 0; offset < bytes.length;) {
    const part = bytesOf(offset === 0 ? data : (await get("znode", { path, offset, mzxid: stat.mzxid })).data);
    bytes.set(part.subarray(0, bytes.length - offset), offset);
    offset += part.length;
  }
  return bytes;
}

export function hexDump(bytes) {
  const hex = (value, digits) => value.toString(16).padStart(digits, "0");
  const lines = [];
  for (let offset = 0; offset < Math.min(bytes.length, HEX_BYTES_MAX); offset += HEX_BYTES_PER_LINE) {
    const line = [...bytes.subarray(offset, offset + HEX_BYTES_PER_LINE)];
    const digits = line.map(byte => hex(byte, 2)).join(" ").padEnd(3 * HEX_BYTES_PER_LINE);
    lines.push(`${hex(offset, 4)}  ${digits} ${String.fromCharCode(...line).replace(/[^ -~]/g, ".")}`);
  }
  return lines.join("\n");
}

export async function download(path) {
  saveAs(path, (await load(path, null, Infinity)).bytes);
}

/** Saves a value as a file that is named after its znode. */
export function saveAs(path, bytes) {
  const href = URL.createObjectURL(new Blob([bytes], { type: "application/octet-stream" }));
  createElement("a", null, { href, download: path.split("/").at(-1) || "root" }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MILLIS);
}

// Notifies the modules that hold earlier values of a purge, wherever it was made, so that they drop their copies.

import { get } from "./peer.js";

/** Every purge changes the mzxid of this znode. */
export const PURGE_MARKER = "/zookeeper";

const listeners = [];
let lastRead = null; // a promise of the marker's mzxid, which is null if it could not be read

const read = () => get("acl", { path: PURGE_MARKER }).then(({ stat }) => stat.mzxid, () => null);

export function start() {
  lastRead = read();
}

export const onPurge = listener => listeners.push(listener);

/** Calls the listeners unless it is certain that there was no purge since the last check. */
export async function checkForPurge() {
  const [before, now] = await Promise.all([lastRead, lastRead = read()]);
  if (now === null || now !== before) {
    listeners.forEach(listener => listener());
  }
}

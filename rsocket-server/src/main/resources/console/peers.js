// The Peers view: each peer's figures, and the ensemble's settings.

import { levelOf, roleOf } from "./health.js";
import { get, metrics } from "./peer.js";
import { fillTable, noteRow, row } from "./table.js";
import { $, createElement, describe } from "./text.js";
import { duration, number, size, time } from "./units.js";

const COLUMNS = ["Peer", "Address", "Role", "Lag", "Disk free", "Disk write", "Znodes", "Sessions", "Clients", "Version"];

/** Chooses a setting's unit from its name. The first matching pattern applies. */
const UNITS = [
  [/^undoBytesMax$/, value => (value ? size(value) : "follows the size of the tree")],
  [/^undoMillis$/, value => (value ? duration(value) : "off")],
  [/Millis/, duration],
  [/Bytes/, size],
  [/^enforce/, value => (value ? "on" : "off")],
  [/sessionsMax/i, value => number(value) + " sessions"],
  [/^ephemerals/, value => number(value) + " znodes"],
  [/Writes/, value => number(value) + " writes"],
  [/^changeLog/, value => number(value) + " changes"],
];

export async function refresh() {
  const [all, disks, metric] = await Promise.all([get("ensemble"), get("disks"), metrics()]);
  fillTable($("peer-table"), COLUMNS, all.flatMap(peer => rows(peer, disks.find(disk => disk.address === peer.address) ?? {})));
  describe($("this-peer"), thisPeer(metric));
  describe($("settings"), Object.fromEntries(Object.entries(await get("settings")).map(withUnit)));
}

function withUnit([name, value]) {
  const format = UNITS.find(([pattern]) => pattern.test(name))?.[1] ?? number;
  return [name, createElement("span", format(value), { title: value })];
}

/** Returns a row with the peer's figures, and a second row if there is a note or an error. */
function rows(peer, disk) {
  const known = (value, format = number) => (typeof value === "number" ? format(value) : null);
  const figures = row(COLUMNS, [
    peer.peer, peer.address, createElement("span", roleOf(peer), { "class": "status", "data-level": levelOf(peer) }), known(peer.lag),
    known(disk.freeBytes, size), known(disk.appendMicros, micros => duration(micros / 1000)),
    known(peer.znodes), known(peer.sessions), known(peer.connections), peer.version,
  ]);
  const note = peer.failure ?? peer.note ?? (disk.failure && "Disk: " + disk.failure);
  return note ? [figures, noteRow(COLUMNS, note)] : [figures];
}

function thisPeer(metric) {
  const moment = (seconds, none) => (seconds > 0 ? time(seconds * 1000) : none);
  const expiry = file => moment(metric("certificate_expiry_timestamp_seconds", `file="${file}"`), "no certificate");
  return {
    "Last backup": moment(metric("backup_timestamp_seconds"), "none since startup"),
    "Certificate expires": expiry("certificate"),
    "CA expires": expiry("ca"),
  };
}

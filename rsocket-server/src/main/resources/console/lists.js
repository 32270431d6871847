// Peers and clients, read again while they are looked at, and what has changed since the page was opened.

import { get, text } from "./peer.js";
import { $, describe, head, made, row, shown, time } from "./text.js";

const LOG_MAX = 500;
const CLIENTS_MAX = 1000;
const OF_PEERS = ["Peer", "Address", "Role", "Behind", "Disk free", "Disk write", "Znodes", "Sessions", "Clients", "Version"];
const OF_CLIENTS = ["Address", "Protocol", "Since", "Who"];

export async function peers() {
  await shownOrSaid("peers-said", async () => {
    const [all, disks] = await Promise.all([get("ensemble"), get("disks")]);
    $("peer-table").replaceChildren(
      head(OF_PEERS),
      ...all.flatMap(peer => peerRows(peer, disks.find(disk => disk.address === peer.address) ?? {})));
    describe($("this-peer"), thisPeer(await text("metrics")));
    describe($("settings"), await get("settings"));
  });
}

/** Its figures, and below them what is to be said of it. */
function peerRows(peer, disk) {
  const role = peer.failure ? "does not answer" : peer.serving ? peer.role.toLowerCase() : "does not serve";
  const free = typeof disk.freeBytes === "number" ? `${(disk.freeBytes / 2 ** 30).toFixed(1)} GiB` : null;
  const write = typeof disk.appendMicros === "number" ? `${(disk.appendMicros / 1000).toFixed(1)} ms` : null;
  const figures = row(OF_PEERS,
    [peer.peer, peer.address, role, peer.lag, free, write, peer.znodes, peer.sessions, peer.connections, peer.version]);
  const note = peer.failure ?? peer.note ?? (disk.failure && "Its disk: " + disk.failure);
  if (!note) {
    return [figures];
  }
  const below = made("tr", null, { class: "note" });
  below.append(made("td", note, { colspan: figures.children.length }));
  return [figures, below];
}

function thisPeer(metrics) {
  const moment = (name, none) => {
    const seconds = Number(new RegExp(`^fluxkeeper_${name}\\S* (\\S+)`, "m").exec(metrics)?.[1]);
    return seconds > 0 ? time(seconds * 1000) : none;
  };
  const expiry = file => `certificate_expiry_timestamp_seconds\\S*file="${file}"`;
  return {
    "Last backup": moment("backup_timestamp_seconds", "none since its start"),
    "Certificate expires": moment(expiry("certificate"), "there is none"),
    "Authority expires": moment(expiry("ca"), "there is none"),
  };
}

export async function clients() {
  await shownOrSaid("clients-said", async () => {
    const page = await get("connections", { limit: CLIENTS_MAX });
    $("client-table").replaceChildren(
      head(OF_CLIENTS),
      ...page.items.map(client =>
        row(OF_CLIENTS, [client.address, client.protocol, time(client.since), client.identities])));
    $("clients-said").textContent = page.next === null ? "" : `These are the ${page.items.length} oldest.`;
  });
}

async function shownOrSaid(place, action) {
  try {
    $(place).textContent = "";
    await action();
  } catch (failed) {
    $(place).textContent = shown(failed.message);
  }
}

export function startLog() {
  $("filter").addEventListener("input", filter);
  $("kind").addEventListener("change", filter);
}

export function happened(event) {
  const item = made("li", null, { "data-path": event.path, "data-type": event.type });
  const version = event.stat && event.type === "DATA_CHANGED" ? `, version ${event.stat.version}` : "";
  const type = event.type.toLowerCase().replaceAll("_", " ");
  item.append(made("time", new Date().toLocaleTimeString()), made("strong", type + version), made("span", event.path));
  item.hidden = !isWanted(item);
  $("log").prepend(item);
  $("log").children[LOG_MAX]?.remove();
  $("quiet").hidden = true;
}

function isWanted({ dataset }) {
  return dataset.path.toLowerCase().includes($("filter").value.toLowerCase()) && ["", dataset.type].includes($("kind").value);
}

function filter() {
  [...$("log").children].forEach(item => (item.hidden = !isWanted(item)));
}

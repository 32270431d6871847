// The Peers and Clients views, which are polled while visible, and the log of changes since sign-in.

import { get, text } from "./peer.js";
import { $, describe, head, made, row, shown, time } from "./text.js";

const LOG_MAX = 500;
const CLIENTS_MAX = 1000;
const OF_PEERS = ["Peer", "Address", "Role", "Lag", "Disk free", "Disk write", "Znodes", "Sessions", "Clients", "Version"];
const OF_CLIENTS = ["Address", "Protocol", "Since", "Identities"];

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

/** Returns a row with the peer's figures, and a second row if there is a note or an error. */
function peerRows(peer, disk) {
  const role = peer.failure ? "unreachable" : peer.serving ? peer.role.toLowerCase() : "not serving";
  const free = typeof disk.freeBytes === "number" ? `${(disk.freeBytes / 2 ** 30).toFixed(1)} GiB` : null;
  const write = typeof disk.appendMicros === "number" ? `${(disk.appendMicros / 1000).toFixed(1)} ms` : null;
  const figures = row(OF_PEERS,
    [peer.peer, peer.address, role, peer.lag, free, write, peer.znodes, peer.sessions, peer.connections, peer.version]);
  const note = peer.failure ?? peer.note ?? (disk.failure && "Disk: " + disk.failure);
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
    "Last backup": moment("backup_timestamp_seconds", "none since startup"),
    "Certificate expires": moment(expiry("certificate"), "no certificate"),
    "CA expires": moment(expiry("ca"), "no certificate"),
  };
}

export async function clients() {
  await shownOrSaid("clients-said", async () => {
    const page = await get("connections", { limit: CLIENTS_MAX });
    $("client-table").replaceChildren(
      head(OF_CLIENTS),
      ...page.items.map(client =>
        row(OF_CLIENTS, [client.address, client.protocol, time(client.since), client.identities])));
    $("clients-said").textContent = page.next === null ? "" : `Showing the ${page.items.length} oldest connections.`;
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

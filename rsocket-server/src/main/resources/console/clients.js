// The Clients view. It lists this peer's connections, and shows the sessions and watches of the selected connection.

import { get, list } from "./peer.js";
import { linkTo } from "./route.js";
import { actions, fillTable, row } from "./table.js";
import { $, badge, button, createElement, describe, escapeInvisible, reporting } from "./text.js";
import { counted, duration, number, time } from "./units.js";

const CLIENTS_MAX = 10_000;
const ROWS_MAX = 200;
const COLUMNS = ["Address", "Protocol", "Since", "Identities", "Sessions", "Watches", "Requests", ""];

let clients = { items: [] };

export function start() {
  $("client-filter").addEventListener("input", draw);
}

export async function refresh() {
  clients = await list("connections", {}, CLIENTS_MAX);
  draw();
}

function draw() {
  const filter = $("client-filter").value.toLowerCase();
  const matching = clients.items.filter(({ address, protocol, identities, sessions = [] }) =>
    [address, protocol, ...identities, ...sessions].join(" ").toLowerCase().includes(filter));
  const rows = matching.slice(0, ROWS_MAX).map(client => row(COLUMNS, [
    client.address, client.protocol, time(client.since),
    client.identities.map(identity => (identity === "super:" ? badge("operator", "info") : identity)),
    client.sessions && withRest(client.sessions, client.sessionCount),
    client.watchCount && number(client.watchCount), number(client.requests),
    actions(button("Details", `Details of connection ${client.id}`, reporting("clients-error", () => details(client)))),
  ]));
  fillTable($("client-table"), COLUMNS, rows, "No clients found.");
  $("client-count").textContent =
    `Showing ${rows.length} of ${clients.more ? "the oldest " : ""}${counted(clients.items.length, "connection")}.`;
}

const withRest = (first, count) => (count > first.length ? [...first, `and ${number(count - first.length)} more`] : first);

async function details({ id, address }) {
  const { sessions, sessionCount, watches, watchCount } = await get("connection", { id });
  const listed = (first, count) => (count === 0 ? "none" : withRest(first, count));
  $("client-name").textContent = escapeInvisible("Client " + address);
  describe($("client-details"), {
    "Sessions": listed(sessions.map(session => `${session.id}, timeout ${duration(session.timeoutMillis)}`), sessionCount),
    "Ephemerals": listed(
      sessions.flatMap(session => session.ephemerals.map(path => linkTo(path))),
      sessions.reduce((sum, session) => sum + session.ephemeralCount, 0)),
    "Watches": listed(
      watches.map(({ path, kind }) => [linkTo(path), " ", createElement("span", kind.toLowerCase(), { class: "hint" })]),
      watchCount),
  });
  $("client").showModal();
}

// The Load view: the clients and paths that have recently caused the most load, on all peers.

import { get } from "./peer.js";
import { linkTo } from "./route.js";
import { fillTable, noteRow, row } from "./table.js";
import { $, badge, createElement, reporting } from "./text.js";
import { counted, number, size } from "./units.js";

const ROWS_MAX = 20;
const BELOW = "/**";
const RATES = {
  requests: "Requests/s", reads: "Reads/s", writes: "Writes/s", rejected: "Rejected/s", connects: "Connects/s", bytes: "Bytes/s",
};
const PEER_COLUMNS = ["Peer", "Address", ...Object.values(RATES)];
const CLIENT_COLUMNS = ["Client", "Peer", "Session", "Identities", "Busiest path", ...Object.values(RATES)];
const PATH_COLUMNS = ["Path", "Peer", "Busiest client", ...Object.values(RATES)];

let reports = [];

export function start() {
  $("load-sort").addEventListener("change", draw);
  $("load-window").addEventListener("change", reporting("poll-error", refresh));
}

export async function refresh() {
  const seconds = $("load-window").value;
  const answer = await get("load", { seconds });
  // A poll may finish after the operator has chosen another window.
  if (seconds === $("load-window").value) {
    reports = answer;
    draw();
  }
}

function draw() {
  fillTable($("load-peers"), PEER_COLUMNS, reports.map(report => (report.failure
    ? noteRow(PEER_COLUMNS, `${report.address}: ${report.failure}`)
    : row(PEER_COLUMNS, [report.peer, report.address, ...rates(report, report.total)]))), "Loading …");
  fillTable($("load-clients"), CLIENT_COLUMNS, leading("clients").map(({ report, item }) => row(CLIENT_COLUMNS, [
    describeClient(item), report.peer, item.session, item.identities.map(describeIdentity),
    item.path && describePath(item.path), ...rates(report, item.counts),
  ])), "No client has caused such load in this time.");
  fillTable($("load-paths"), PATH_COLUMNS, leading("paths").map(({ report, item }) => row(PATH_COLUMNS, [
    describePath(item.path), report.peer, item.client, ...rates(report, item.counts),
  ])), "No path has had such load in this time.");
  $("load-estimated").hidden = !reports.some(report => report.estimated);
}

const perSecond = (report, count) => (count * 1000) / report.millis;

/** Merges the rows of all peers. They are compared by rate, because the window of a peer that has just started is shorter. */
function leading(list) {
  const measure = $("load-sort").value;
  return reports
    .flatMap(report => (report[list] ?? []).map(item => ({ report, item, rate: perSecond(report, item.counts[measure]) })))
    .filter(({ rate }) => rate > 0)
    .sort((a, b) => b.rate - a.rate)
    .slice(0, ROWS_MAX);
}

/** Shows three digits at most, which is all that a sample supports. */
const rates = (report, counts) => Object.keys(RATES).map(measure => {
  const rate = Number(perSecond(report, counts[measure]).toPrecision(3));
  const text = (report.estimated && rate > 0 ? "~" : "") + (measure === "bytes" ? size(rate) : number(rate));
  return createElement("span", text, { class: "rate" });
});

function describeClient({ address, protocol, connections, connected }) {
  const notes = [protocol, connections > 1 && counted(connections, "connection"), !connected && "closed"];
  return [address, createElement("span", notes.filter(Boolean).join(", "), { class: "hint" })];
}

const describeIdentity = identity => (identity === "super:" ? badge("operator", "info") : identity);

/** A row that sums up a subtree links to the subtree's root. */
const describePath = path => (path.endsWith(BELOW) ? linkTo(path.slice(0, -BELOW.length) || "/", path) : linkTo(path));

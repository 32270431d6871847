// The Overview: the ensemble's health, and graphs of the last minutes.

import { MetricCard } from "./chart.js";
import { assess, levelOf, roleOf } from "./health.js";
import { get, metrics } from "./peer.js";
import { $, badge, createElement, icon, update } from "./text.js";
import { counted, duration, number, size } from "./units.js";

const rate = timer => (now, before) => 1000 * (now[timer].count - before[timer].count) / (now.time - before.time);
const mean = timer => (now, before) => (now[timer].millis - before[timer].millis) / (now[timer].count - before[timer].count);
const perSecond = value => number(Math.round(value)) + "/s";

const GRAPHS = [
  ["Requests", rate("requests"), perSecond],
  ["Mean latency", mean("requests"), duration],
  ["Disk writes", rate("appends"), perSecond],
  ["Mean disk write time", mean("appends"), duration],
  ["Connections", now => now.connections, number],
  ["Sessions, all peers", now => now.sessions, number],
  ["Znodes", now => now.znodes, number],
  ["Tree memory", now => now.treeBytes, size],
];

let cards = [];

export function start() {
  cards = GRAPHS.map(([title, , format]) => new MetricCard($("graphs"), title, format));
}

export async function refresh() {
  try {
    const [peers, metric, samples] = await Promise.all([get("ensemble"), metrics(), get("samples")]);
    showHealth(assess(peers, metric), peers);
    const later = samples.slice(1);
    GRAPHS.forEach(([, value], graph) =>
      cards[graph].show(later.map(now => now.time), later.map((now, index) => value(now, samples[index]))));
  } catch (error) {
    showHealth({ level: "bad", verdict: "Health unknown", summary: "", problems: [error.message] }, []);
  }
}

function showHealth({ level, verdict, summary, problems }, peers) {
  $("health").dataset.level = level;
  update($("verdict"), [icon(level), createElement("strong", verdict), createElement("span", summary, { class: "hint" })]);
  update($("problems"), problems.map(problem => createElement("li", problem, { "class": "notice", "data-level": level })));
  update($("members"), peers.map(peer => createElement("li", [
    createElement("strong", `Peer ${peer.peer}`, { "class": "status", "data-level": levelOf(peer) }),
    badge(roleOf(peer), roleOf(peer) === "following" ? null : levelOf(peer)),
    createElement("span", peer.failure ? peer.address : `${peer.address} · ${counted(peer.sessions, "session")}`, { class: "hint" }),
  ])));
}

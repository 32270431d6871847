// The Overview: the ensemble's health, and graphs of the last minutes.

import { chart } from "./chart.js";
import { assess, isUnknown, roleOf } from "./health.js";
import { get, metrics } from "./peer.js";
import { $, createElement, update } from "./text.js";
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

export async function refresh() {
  try {
    const [peers, metric, samples] = await Promise.all([get("ensemble"), metrics(), get("samples")]);
    showHealth(assess(peers, metric), peers);
    update($("graphs"), GRAPHS.map(([title, value, format]) =>
      chart(title, samples.slice(1).map((now, index) => ({ time: now.time, value: value(now, samples[index]) })), format)));
  } catch (error) {
    showHealth({ level: "bad", verdict: "Health unknown", summary: "", problems: [error.message] }, []);
  }
}

function showHealth({ level, verdict, summary, problems }, peers) {
  $("health").dataset.level = level;
  update($("verdict"), [createElement("strong", verdict), createElement("span", summary, { class: "hint" })]);
  update($("problems"), problems.map(problem => createElement("li", problem)));
  update($("members"), peers.map(peer => createElement("li", [
    createElement("strong", isUnknown(peer) ? "Unknown" : peer.failure ? "Unreachable" : `Peer ${peer.peer}, ${roleOf(peer)}`),
    createElement("span", peer.address + (peer.failure ? "" : " · " + counted(peer.sessions, "session")), { class: "hint" }),
  ], { "data-level": peer.serving ? "good" : isUnknown(peer) ? "warning" : "bad" })));
}

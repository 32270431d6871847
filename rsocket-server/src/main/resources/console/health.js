// Assesses the ensemble's health from the status of all peers and the metrics of the peer that served this page.

import { counted, time } from "./units.js";

const LAG_MAX = 10_000;
const TREE_SHARE_MAX = 0.8;
const EXPIRY_WARNING_SECONDS = 14 * 86_400;

/** The warning to show when each of these metrics is above zero. */
const FAULTS = {
  quotas_exceeded: "A soft quota is exceeded.",
  undo_shortened: "A large or older accident cannot be undone. Check undoBytesMax, undoMillis and the disks.",
  journal_damaged: "This peer's journal is damaged.",
  store_damaged: "This peer's state file is damaged.",
  values_damaged: "This peer is repairing damaged values.",
  values_lost: "Some values are lost: no reachable peer has an intact copy.",
  states_differ_total: "A consistency check found that the peers' states differ.",
};

/** Whether the peer is running but withholds its status, because an operator token is valid only at its own peer. */
const isUnknown = peer => Boolean(peer.failure?.includes("access.required"));

export const levelOf = peer => (peer.serving ? "good" : isUnknown(peer) ? "warning" : "bad");

export function roleOf(peer) {
  if (peer.failure) {
    return isUnknown(peer) ? "unknown" : "unreachable";
  }
  return peer.serving ? peer.role.toLowerCase() : "not serving";
}

export function assess(peers, metric) {
  const problems = [...peerProblems(peers), ...localProblems(metric)];
  const serving = peers.filter(peer => peer.serving).length;
  const [level, verdict] = serving === 0 && metric("serving") !== 1
    ? ["bad", "Not serving"]
    : problems.length > 0 ? ["warning", "Needs attention"] : ["good", "Healthy"];
  const unknown = peers.filter(isUnknown).length;
  const summary = `${serving} of ${counted(peers.length, "peer")} serving` + (unknown > 0 ? `, ${unknown} unknown` : "");
  return { level, verdict, problems, summary };
}

/** Returns one line for each distinct problem, naming all peers that have it. */
function peerProblems(peers) {
  const affected = new Map();
  for (const peer of peers) {
    const lag = peer.lag > LAG_MAX && `${counted(peer.lag, "transaction")} behind`;
    const failure = isUnknown(peer)
      ? "status unknown; to see other peers, sign in as NAME:TOKEN of a user in access.super"
      : peer.failure?.replace(peer.address, "").replace(/^:? /, "");
    for (const problem of [failure, peer.serving === false && "not serving", peer.note, lag].filter(Boolean)) {
      affected.set(problem, [...affected.get(problem) ?? [], peer.peer]);
    }
  }
  return [...affected].map(([problem, names]) => `${names.length > 1 ? "Peers" : "Peer"} ${names.join(", ")}: ${problem}`);
}

function localProblems(metric) {
  const problems = Object.keys(FAULTS).filter(name => metric(name) > 0).map(name => FAULTS[name]);
  const share = metric("tree_bytes") / metric("tree_bytes_max");
  if (share > TREE_SHARE_MAX) {
    problems.push(`The tree uses ${Math.round(100 * share)}% of its memory limit.`);
  }
  for (const [file, name] of [["certificate", "certificate"], ["ca", "CA certificate"]]) {
    const expiry = metric("certificate_expiry_timestamp_seconds", `file="${file}"`);
    if (expiry > 0 && expiry - metric("clock_seconds") < EXPIRY_WARNING_SECONDS) {
      problems.push(`This peer's ${name} is valid only until ${time(expiry * 1000)}. Renew it.`);
    }
  }
  return problems;
}

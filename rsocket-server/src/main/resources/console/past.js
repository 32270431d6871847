// The Undo view: chooses a subtree and a point in its past, and purges the past. The URL holds both choices.

import * as pastznodes from "./pastznodes.js";
import { get } from "./peer.js";
import * as purge from "./purge.js";
import * as revert from "./revert.js";
import { absolute, linkTo, openPast } from "./route.js";
import { $, createElement, escapeInvisible, reporting } from "./text.js";
import * as timeline from "./timeline.js";
import { describePoint, duration, pointBefore, time } from "./units.js";

/** In place of a point, the URL may have the zxids of a deletion. */
const DELETION = /^(\d+:\d+)-\d+:\d+$/;

let shown = { path: "/", at: null };
let reach = null; // how far back the shown path reaches, or null if that is unknown
let clockAhead = 0; // how far the peer's clock is ahead of the browser's, in milliseconds

const quickChoices = () => [...document.querySelectorAll("#past [data-ago]")];
const timeAgo = choice => Date.now() + clockAhead - Number(choice.dataset.ago);
const typedPath = () => absolute($("past-path").value);
const choose = at => openPast(typedPath(), at);

export function start() {
  const onSubmit = (id, action) => $(id).addEventListener("submit", reporting("past-error", action));
  onSubmit("past-path-form", () => choose(shown.at));
  onSubmit("past-time-form", () => choose(new Date($("past-time").value).toISOString()));
  onSubmit("past-zxid-form", () => choose($("past-zxid").value));
  quickChoices().forEach(choice => choice.addEventListener("click", () => choose(new Date(timeAgo(choice)).toISOString())));
  $("earliest").addEventListener("click", reporting("past-error", async () =>
    choose((await get("past", { path: typedPath() })).reach.zxid)));
  purge.start(() => openPast(shown.path));
  revert.start(() => show(shown.path, shown.at));
}

/** Shows a subtree at a point. Without a path, the view keeps its last choice. */
export async function show(path, at) {
  const wanted = shown = path === undefined ? { ...shown } : { path, at };
  $("past-path").value = wanted.path;
  $("past-error").textContent = "";
  $("past-reach").textContent = "Loading …";
  $("past-point").hidden = true;
  revert.clear();
  reach = null;
  timeline.show(wanted.path, !wanted.at || DELETION.test(wanted.at));
  try {
    const first = await get("past", { path: wanted.path });
    if (shown !== wanted) {
      return;
    }
    reach = first.reach;
    clockAhead = first.now - Date.now();
    if (wanted.at) {
      showReach();
      await showPoint(wanted);
    }
  } catch (error) {
    if (shown === wanted) {
      $("past-error").textContent = escapeInvisible(error.message);
    }
  }
  if (shown === wanted) {
    showReach();
  }
}

/** Loads the view again if it shows an error, which may come from a lost connection. */
export function retry() {
  if ($("past-error").textContent || !$("past-point").hidden && $("plan-error").textContent) {
    show();
  }
}

function showReach() {
  quickChoices().forEach(choice => (choice.disabled = reach !== null && timeAgo(choice) < reach.timeMillis));
  $("past-reach").replaceChildren(reach === null ? "" : createElement("span", [
    "The past of ", linkTo(shown.path), ` reaches back to ${time(reach.timeMillis)} (zxid ${reach.zxid}).`,
    reach.limitedBy === null ? "" : ` Older versions at or below ${reach.limitedBy} were dropped or purged.`,
    ...reach.restorePoints.map(points => ` It has a restore point every ${duration(points.periodMillis)} from ${time(points.fromMillis)}.`),
    shown.at ? "" : " Choose a point to see what has changed since.",
  ]));
}

async function showPoint(wanted) {
  const { path } = wanted;
  const [deletion, first] = DELETION.exec(wanted.at) ?? [];
  const point = deletion ? pointBefore(first) : wanted.at;
  const action = deletion ? `the deletion ${deletion} in ${path}` : `${path} to ${describePoint(point)}`;
  // The peer turns a time after the last transaction into a zxid, so that all later requests see the same state.
  const { at, items: [root] } = await get("past", { path, at: point, depth: 0 }).catch(error => {
    if (reach.limitedBy === null) {
      throw error;
    }
    return { at: point, items: [{ path, status: "NOT_KEPT" }] }; // a partial revert may still be possible
  });
  if (shown === wanted) {
    $("past-title").textContent = escapeInvisible(`Revert ${action}`);
    $("past-point").hidden = false;
    pastznodes.show(path, at, root);
    revert.show(deletion ? { path, deletion } : { path, at }, action);
  }
}

// The first step of an undo: what was deleted or changed, when, where and by whom. The user narrows it by path and time.

import * as activity from "./activity.js";
import { get } from "./peer.js";
import { absolute, open, pastLocationOf } from "./route.js";
import * as story from "./story.js";
import { $, createElement, emptyState, escapeInvisible, icon, reporting } from "./text.js";
import { clock, counted, duration, localInput, number, time } from "./units.js";

const CUSTOM = "custom";

let shown = { path: "/" }; // also `from` and `to`, each an age or a time, and `each` to list steady activity run by run
let reach = null; // the earliest time that is kept
let now = null; // the peer's time at the last response

export const location = () => locationWith({});
export const typedPath = () => absolute($("past-path").value);

function locationWith(changes) {
  const { path, from, to, each } = { ...shown, ...changes };
  return pastLocationOf(path, { from, to, each });
}

const narrow = changes => open(locationWith({ path: typedPath(), ...changes }));
const iso = time => new Date(time).toISOString();

export function start() {
  activity.start((from, to) => narrow({ from: iso(from), to: to < now ? iso(to) : undefined }));
  $("past-filter").addEventListener("submit", reporting("past-error", () => narrow(typedWindow())));
  $("past-window").addEventListener("change", () => {
    if ($("past-window").value === CUSTOM) {
      showWindow({ from: iso(reach ?? Date.now()) });
      $("past-from").focus();
    } else {
      narrow(typedWindow());
    }
  });
}

function typedWindow() {
  const [from, to] = [$("past-from").value, $("past-to").value].map(typed => typed && iso(typed));
  return $("past-window").value === CUSTOM ? { from, to } : { from: $("past-window").value, to: undefined };
}

function showWindow({ from = "", to }) {
  const isPreset = !to && [...$("past-window").options].some(option => option.value === from);
  $("past-window").value = isPreset ? from : CUSTOM;
  $("past-custom").hidden = isPreset;
  $("past-from").value = localInput(from);
  $("past-to").value = localInput(to);
}

export async function show(route) {
  const wanted = shown = { ...route.path === undefined ? shown : route };
  const { path, from, to, each } = wanted;
  $("past-path").value = path;
  showWindow(wanted);
  $("past-reset").hidden = path === "/" && !from && !to && !each;
  $("past-error").textContent = "";
  $("timeline").inert = $("timeline").ariaBusy = true;
  try {
    const [overview, found] = await Promise.all([
      get("past", { path }),
      get("past", { path, timeline: 1, fold: each ? 0 : 1, ...from && { from }, ...to && { to } }),
    ]);
    if (shown === wanted) {
      ({ now } = found);
      showReach(path, overview.reach);
      activity.show(found.chart, Math.min(Date.parse(to) || now, now));
      showRows(found);
    }
  } catch (error) {
    if (shown === wanted) {
      $("past-error").textContent = escapeInvisible(error.message);
    }
  }
  if (shown === wanted) {
    $("timeline").inert = $("timeline").ariaBusy = false;
    $("timeline").hidden = $("past-error").textContent !== "";
  }
}

export function retry() {
  if ($("timeline").hidden) {
    show(shown);
  }
}

function showReach(path, { timeMillis, limitedBy, restorePoints }) {
  reach = timeMillis;
  $("past-reach").textContent = escapeInvisible([
    `The past of ${path} reaches back to ${time(timeMillis)}.`,
    limitedBy === null ? [] : `Older versions at or below ${limitedBy} were dropped or purged.`,
    restorePoints.map(points => `It has a restore point every ${duration(points.periodMillis)} from ${time(points.fromMillis)}.`),
  ].flat().join(" "));
}

function showRows({ items, omitted }) {
  const [steady, unusual] = [true, false].map(wanted => items.filter(event => event.steady === wanted).map(row));
  const none = steady.length > 0 ? "Nothing stands out from the steady activity." : "No deletion or change is kept for this path and time.";
  $("events").replaceChildren(...unusual.length > 0 ? unusual : [createElement("li", emptyState("past", none))]);
  $("omitted").textContent = omitted > 0 ? `${number(omitted)} more are not listed. Narrow the time or the path to see them.` : "";
  $("steady-events").replaceChildren(...steady);
  $("steady").hidden = steady.length === 0;
}

function row(event) {
  const { path, deletion, extended, steady, timeMillis, endMillis, count, missing } = event;
  const action = (text, href, kind) =>
    createElement("a", text, { href, "class": "button " + kind, "aria-label": escapeInvisible(`${text}: ${story.summary(event)} in ${path}`) });
  const review = (text, at, kind) => action(text, story.locationOf(path, at, story.ofEvent(event)), kind);
  const choices = steady ? [action("Show each", locationWith({ path, each: 1 }), "quiet")]
    : extended ? [review("Review with the earlier deletes", extended, ""), review("Review only these", deletion, "")]
      : [review("Review", deletion ?? event.before, "")];
  const notes = [
    time(endMillis) !== time(timeMillis) && "until " + time(endMillis),
    deletion && !steady && missing < count && (missing === 0 ? "all were created again" : `${number(missing)} still missing`),
    extended && !steady && "this may have begun earlier",
  ].filter(Boolean);
  return createElement("li", [
    createElement("time", [createElement("strong", clock(timeMillis)), age(timeMillis)], { title: time(timeMillis) }),
    createElement("span", icon(deletion ? "trash" : "edit"), { class: "kind" }),
    createElement("div", [
      createElement("a", path, { href: locationWith({ path }), class: "path", title: "Narrow the timeline to this path" }),
      createElement("p", [story.summary(event), createElement("span", notes.map(note => " · " + note), { class: "hint" })]),
    ]),
    createElement("div", choices, { class: "actions" }),
  ], { "class": "event", "data-path": path, ...!steady && { "data-level": deletion ? "bad" : "info" } });
}

function age(millis) {
  const minutes = Math.floor((now - millis) / 60_000);
  if (minutes >= 12 * 60) {
    return new Date(millis).toLocaleDateString([], { month: "short", day: "numeric" });
  }
  return minutes < 1 ? "just now" : `${minutes < 120 ? `${minutes} min` : counted(Math.floor(minutes / 60), "hour")} ago`;
}

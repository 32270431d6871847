// The Recipes view. It lists the locks, elections, groups, services, queues, runs and partitions in a subtree.

import { get } from "./peer.js";
import { absolute, current, linkTo, locationOf } from "./route.js";
import { fillTable, row } from "./table.js";
import { $, badge, createElement, emptyState, escapeInvisible, update } from "./text.js";
import { counted, duration, number } from "./units.js";

const COLUMNS = ["State", "For", "Name", "Host", "User", "Session", "Detail"];
const LIMITS = { recipes: "the most that this page shows", memory: "at its memory limit", time: "at its time limit" };

/** After a search, polling pauses for this multiple of its duration, so that an open page does not keep the peer busy. */
const PAUSE_FACTOR = 5;

let shown = null; // the subtree that is displayed, or null
let pausedUntil = 0;

export function start() {
  $("subtree-form").addEventListener("submit", event => {
    event.preventDefault();
    pausedUntil = 0;
    const wanted = locationOf(absolute($("subtree").value), "recipes");
    if (location.hash === wanted) {
      dispatchEvent(new Event("hashchange"));
    } else {
      location.hash = wanted;
    }
  });
}

export async function refresh() {
  const path = current().path ?? "/";
  if (path !== shown) {
    shown = $("subtree").value = path;
    pausedUntil = 0;
    clear("Searching …");
  }
  const started = performance.now();
  if (started < pausedUntil) {
    return;
  }
  try {
    const report = await get("recipes", { path });
    pausedUntil = performance.now() + PAUSE_FACTOR * (performance.now() - started);
    if (current().view === "recipes" && (current().path ?? "/") !== path) {
      await refresh(); // the user has chosen another subtree during the request
    } else {
      draw(path, report);
    }
  } catch (error) {
    clear("");
    throw error;
  }
}

function clear(status) {
  $("recipe-count").textContent = status;
  $("recipes-cut").textContent = "";
  $("recipe-list").replaceChildren();
}

function draw(path, { items, complete, stoppedBy, now, identities }) {
  const troubled = items.filter(recipe => recipe.problems.length > 0).length;
  $("recipe-count").textContent = escapeInvisible(items.length === 0
    ? ""
    : `${counted(items.length, "recipe")} in ${path}${troubled > 0 ? `, ${number(troubled)} with problems` : ""}.`);
  $("recipes-cut").textContent = complete
    ? ""
    : `The list is incomplete: the search stopped after ${counted(items.length, "recipe")}, ${LIMITS[stoppedBy]}. Choose a smaller subtree.`;
  const none = emptyState("recipes", `Found no locks, elections, groups, services, queues or runs in ${path}.`);
  update($("recipe-list"), items.length === 0 ? [createElement("li", none, { class: "card" })] : items.map(recipe => card(recipe, now, identities)));
}

/** Ages are measured with the peer's clock, because the browser's may be wrong. */
function age(since, now) {
  const millis = Math.max(0, now - since);
  return millis < 1000 ? "< 1 s" : duration(millis - millis % 1000);
}

function card({ kind, path, summary, counts, oldest, problems, participants, more }, now, identities) {
  const parts = [
    createElement("div", [createElement("h2", linkTo(path)), badge(kind, "info")], { class: "title" }),
    createElement("p", summary + (oldest === null ? "" : `; the oldest element is ${age(oldest, now)} old`)),
  ];
  if (kind === "run" && counts.done !== undefined) {
    const level = problems.length > 0 ? "warning" : "good";
    parts.push(createElement("progress", null, { "max": counts.tasks, "value": counts.done, "data-level": level, "aria-label": "Tasks done" }));
  }
  parts.push(...problems.map(problem => createElement("p", problem, { class: "notice" })));
  if (participants.length > 0) {
    const table = createElement("table");
    fillTable(table, COLUMNS, participants.map(each => row(COLUMNS, [
      each.state, age(each.since, now), each.name || null, host(each), users(identities[each.session]), each.session, each.detail || null,
    ])));
    parts.push(createElement("div", table, { class: "wide" }));
  }
  if (more > 0) {
    parts.push(createElement("p", `And ${number(more)} more.`, { class: "hint" }));
  }
  return createElement("li", parts, { "class": "card", "data-kind": kind });
}

/** The Host column already has the address. */
const users = (identities = []) => identities.filter(identity => !identity.startsWith("ip:"));

const host = ({ address, session, connected }) => address ?? (session && (connected === false ? "not connected" : "unknown"));

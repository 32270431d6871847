// The znodes of a previewed revert, each with a checkbox and a diff. A plan may have thousands, so they are drawn a page at
// a time, and a diff is loaded when its row is opened.

import { compare } from "./pastvalue.js";
import { isWrite } from "./selection.js";
import { $, badge, createElement, emptyState, escapeInvisible, icon, update } from "./text.js";
import { counted, number } from "./units.js";

const PAGE = 100;
const OPEN_AT_FIRST = 5;
const LABELS = { CREATE: ["bring back", "good"], DELETE: ["delete", "bad"], REPLACE: ["replace", "warning"], KEEP: ["left out", "warning"] };

const rows = new Map(); // the rows that have been drawn, by path
let plan = null;
let planned = new Map(); // the steps for the ticked znodes, by path
let selection = null;
let wanted = PAGE;
let onChoice = null;

export function start(preview) {
  onChoice = preview;
  $("step-filter").addEventListener("input", () => {
    wanted = PAGE;
    draw();
  });
  $("step-kind").addEventListener("change", draw);
  $("all-steps").addEventListener("change", () => tick(matching(), $("all-steps").checked));
  $("more-steps").addEventListener("click", () => {
    const first = wanted;
    wanted += PAGE;
    draw();
    $("steps").children[first]?.querySelector("button").focus();
  });
}

export function clear(chosen) {
  selection = chosen;
  plan = null;
  wanted = PAGE;
  rows.clear();
  $("step-filter").value = $("step-kind").value = "";
  $("steps").replaceChildren(createElement("li", createElement("p", "Comparing with the past …", { class: "loading" }), { class: "empty" }));
  $("step-tools").hidden = $("more-steps").hidden = true;
}

export function showFailure() {
  if (plan === null) {
    $("steps").replaceChildren(createElement("li", emptyState("warning", "There is no preview. The message below says why.")));
  }
}

export function show(preview) {
  const isFirst = plan === null;
  plan = preview;
  planned = new Map(plan.steps.map(step => [step.path, step]));
  rows.forEach(row => (row.isStale = true));
  if (isFirst) {
    // Many deleted znodes look alike, and their diffs would push the list out of view.
    const telling = plan.offered.length <= OPEN_AT_FIRST ? plan.offered : plan.offered.filter(step => step.action === "UPDATE");
    telling.slice(0, OPEN_AT_FIRST).forEach(step => (rowOf(step.path).isOpen = true));
  }
  draw();
}

const isTicked = step => isWrite(step) && selection.has(step.path);

function matching() {
  const text = $("step-filter").value.toLowerCase();
  const kind = $("step-kind").value;
  return plan.offered.filter(step => step.path.toLowerCase().includes(text) && (kind === "" || step.action === kind));
}

/** The number of ticked znodes that do not match the filter. */
export const hiddenCount = () => plan.offered.filter(isTicked).length - matching().filter(isTicked).length;

function tick(chosen, ticked) {
  chosen.forEach(step => selection.set(step.path, ticked));
  draw();
  onChoice();
}

function draw() {
  const all = matching();
  const ticked = all.filter(isTicked).length;
  const hidden = hiddenCount();
  const items = all.slice(0, wanted).map(drawRow);
  if (items.length === 0) {
    const text = plan.offered.length === 0 ? (plan.spared > 0 ? "Nothing else differs from the past." : "Nothing differs from the past.") : "No znode matches the filter.";
    items.push(createElement("li", emptyState(plan.offered.length === 0 ? "good" : "search", text)));
  }
  // Replacing the same rows would take the focus from a checkbox.
  if (items.length !== $("steps").children.length || items.some((item, index) => item !== $("steps").children[index])) {
    const focused = document.activeElement;
    $("steps").replaceChildren(...items);
    focused.focus({ preventScroll: true });
  }
  $("step-tools").hidden = plan.offered.length === 0;
  $("all-steps").checked = ticked > 0 && ticked === all.filter(isWrite).length;
  $("all-steps").indeterminate = ticked > 0 && !$("all-steps").checked;
  $("step-count").textContent = `${number(ticked)} of ${counted(all.length, all.length < plan.offered.length ? "matching znode" : "znode")} selected`
    + (hidden > 0 ? `; the filter hides ${counted(hidden, "selected znode")}` : "");
  $("more-steps").hidden = all.length <= wanted;
  $("more-steps").textContent = `Show more (${number(all.length - wanted)} left)`;
}

function rowOf(path) {
  if (!rows.has(path)) {
    const row = {
      box: createElement("input", null, { "type": "checkbox", "aria-label": escapeInvisible("Revert " + path) }),
      toggle: createElement("button", [icon("chevron"), createElement("span", path, { class: "path" })], { type: "button" }),
      labels: createElement("span", null, { class: "labels" }),
      diff: createElement("div", createElement("p", "Loading …", { class: "loading" }), { class: "comparison" }),
      isOpen: false,
      isStale: true,
    };
    row.item = createElement("li", [row.box, row.toggle, row.labels, row.diff], { "class": "step", "data-path": path });
    row.box.addEventListener("change", () => tick([row.step], row.box.checked));
    row.toggle.addEventListener("click", () => {
      row.isOpen = !row.isOpen;
      drawDiff(row);
    });
    rows.set(path, row);
  }
  return rows.get(path);
}

function drawRow(step) {
  const row = Object.assign(rowOf(step.path), { step });
  const isSkipped = isWrite(step) && !isTicked(step);
  const effect = isTicked(step) && planned.get(step.path) || step;
  row.box.checked = isTicked(step);
  row.box.disabled = !isWrite(step);
  update(row.labels, [createElement("span", effect.note, { class: "hint" }), isSkipped ? badge("skip") : label(effect)]);
  drawDiff(row);
  return row.item;
}

function label({ action, data, acl }) {
  const parts = [data && "value", acl && "ACL"].filter(Boolean);
  return action === "UPDATE" ? badge("restore " + (parts.join(" and ") || "counter"), "info") : badge(...LABELS[action]);
}

async function drawDiff(row) {
  row.toggle.ariaExpanded = row.isOpen;
  row.diff.hidden = !row.isOpen;
  if (row.isOpen && row.isStale) {
    const compared = plan;
    row.isStale = false;
    const parts = await compare(row.step.path, plan.at).catch(error => [createElement("p", error.message, { class: "error" })]);
    if (plan === compared) {
      update(row.diff, parts);
    }
  }
}

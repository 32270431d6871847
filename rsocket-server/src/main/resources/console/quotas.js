// The Quotas view: each quota's usage against its limits.

import { confirmDialog } from "./dialog.js";
import { change, list } from "./peer.js";
import { linkTo } from "./route.js";
import { actions, fillTable, row } from "./table.js";
import { $, button, createElement, dangerButton, reporting, submitAndClear } from "./text.js";
import { number, size } from "./units.js";

const QUOTAS_MAX = 1000;
const COLUMNS = ["Path", "Znodes", "Data", ""];

let quotas = [];
let edited = null; // the quota that Edit has put into the form

export function start() {
  $("set-quota").addEventListener("submit", reporting("set-quota-error", save));
  $("set-quota").addEventListener("reset", () => (edited = null));
}

export async function refresh() {
  const { items, more } = await list("quotas", {}, QUOTAS_MAX);
  quotas = items;
  fillTable($("quota-table"), COLUMNS, items.map(({ path, limits, use }) => row(COLUMNS, [
    linkTo(path),
    usage(use.count, limits.softCount, limits.hardCount, number),
    usage(use.bytes, limits.softBytes, limits.hardBytes, size),
    actions(
      button("Edit", `Edit the quota of ${path}`, () => edit(path)),
      dangerButton("Remove …", `Remove the quota of ${path}`, reporting("quotas-error", () => remove(path)))),
  ])), "There are no quotas. Set one below to keep an application from filling the ensemble.");
  $("more-quotas").textContent = more ? `Showing the first ${number(items.length)} quotas.` : "";
}

function usage(used, soft, hard, format) {
  if (soft === null && hard === null) {
    return `${format(used)}, no limit`;
  }
  const isFull = hard !== null && used >= hard;
  const isOver = soft !== null && used > soft;
  const note = isFull ? "full" : soft === null ? "" : `${isOver ? "over the " : ""}soft limit ${format(soft)}`;
  return createElement("div", [
    hard === null ? format(used) : `${format(used)} of ${format(hard)}`, " ",
    createElement("span", note, { class: "hint" }),
    createElement("progress", null, { value: used, max: hard ?? soft, "aria-hidden": true }),
  ], { "data-level": isFull ? "bad" : isOver ? "warning" : "good" });
}

function edit(path) {
  const fields = $("set-quota").elements;
  edited = quotas.find(quota => quota.path === path);
  Object.entries({ path, ...edited.limits }).forEach(([name, value]) => (fields[name].value = value ?? ""));
  fields.hardCount.focus();
}

/** Sends only the limits that the user has typed or cleared. */
async function save() {
  await submitAndClear($("set-quota"), async ({ path, ...typed }) => {
    const before = edited?.path === path ? edited.limits : {};
    const changed = Object.entries(typed).filter(([name, value]) => value !== String(before[name] ?? ""));
    await change("POST", "quotas", { path, ...Object.fromEntries(changed.map(([name, value]) => [name, value || "none"])) });
  });
  await refresh();
}

async function remove(path) {
  if (await confirmDialog(`Remove the quota of ${path}? No znodes will be deleted.`, "Remove")) {
    await change("DELETE", "quotas", { path });
    await refresh();
  }
}

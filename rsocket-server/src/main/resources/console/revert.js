// Previews the revert of a subtree and applies it, and finds the point from which a deleted subtree can be restored.

import { confirmDialog } from "./dialog.js";
import { get, NOT_FOUND } from "./peer.js";
import { absolute, openPast, parentOf } from "./route.js";
import { $, createElement, escapeInvisible, reporting } from "./text.js";
import * as timeline from "./timeline.js";
import * as undo from "./undo.js";
import { counted, number } from "./units.js";

const ACTIONS = { CREATE: "create", UPDATE: "update", DELETE: "delete", REPLACE: "delete and create again" };

let target = null; // the parameters of the preview, and in words what it reverts
let lastPath = null;
let plan = null; // the preview, or null while there is none
let reloadView = null;

export function start(reload) {
  reloadView = reload;
  ["reopen", "partial", "except"].forEach(id => $(id).addEventListener("change", preview));
  $("preview-again").addEventListener("click", reload);
  $("revert").addEventListener("click", reporting("revert-error", revert));
  $("restore-parent").addEventListener("click", reporting("revert-error", () => openBeforeDeletion(parentOf(target.parameters.path))));
}

export function clear() {
  target = plan = null;
}

export function show(parameters, action) {
  target = { parameters, action };
  if (lastPath !== parameters.path) {
    $("except").value = "";
  }
  lastPath = parameters.path;
  $("partial").checked = false;
  $("reopen").checked = false; // reopening is decided for each revert
  $("revert-error").textContent = "";
  preview();
}

async function preview() {
  const parameters = {
    ...target.parameters,
    reopen: Number($("reopen").checked),
    partial: Number($("partial").checked),
    except: $("except").value.split("\n").filter(Boolean).map(absolute),
  };
  const wanted = target = { ...target, parameters };
  plan = null;
  $("revert").disabled = $("restore-parent").hidden = $("plan-steps").hidden = true;
  $("plan").textContent = "Planning …";
  $("plan-error").textContent = "";
  $("plan-notes").replaceChildren();
  $("plan-warnings").replaceChildren();
  try {
    const planned = await undo.preview(parameters);
    if (parameters.deletion) {
      planned.warnings.push(...await timeline.warningsAbout(parameters.deletion));
    }
    if (target === wanted) {
      fill(planned);
    }
  } catch (error) {
    if (target === wanted) {
      $("plan").textContent = "";
      $("plan-error").textContent = escapeInvisible(error.message);
      $("restore-parent").hidden = error.status !== NOT_FOUND;
    }
  }
}

function fill(planned) {
  plan = planned;
  const total = Object.values(plan.counts).reduce((sum, count) => sum + count);
  $("plan").textContent = summary(plan);
  $("plan-warnings").replaceChildren(...plan.warnings.map(warning => createElement("li", `Warning: ${warning}.`)));
  $("plan-notes").replaceChildren(...lines(plan.notes, plan.noteCount, step => `: ${step.note}`));
  $("steps").replaceChildren(...lines(plan.steps, total, step => `: ${describeStep(step)}`));
  $("plan-steps").hidden = total === 0;
  $("revert").disabled = plan.transactions === 0;
}

function summary({ path, steps, counts, transactions, leftOutCount }) {
  const writes = Object.entries(ACTIONS).filter(([action]) => counts[action] > 0)
    .map(([action, verb]) => `${verb} ${counted(counts[action], "znode")}`);
  const tooEarly = steps[0]?.path === path && steps[0].action === "DELETE"
    ? `Warning: ${escapeInvisible(path)} did not exist at that point, so it is deleted with all its descendants. ` : "";
  const nothing = leftOutCount > 0 ? "Everything that differs is left out; see the notes." : "There is nothing to revert.";
  return transactions === 0 ? nothing : `${tooEarly}The revert will ${new Intl.ListFormat("en").format(writes)}, `
    + (transactions === 1 ? "in one transaction." : `in ${number(transactions)} transactions. Clients can see the states in between.`);
}

const describeStep = ({ action, data, acl }) =>
  (data || acl ? `restore its ${[data && "value", acl && "ACL"].filter(Boolean).join(" and ")}` : ACTIONS[action] ?? "leave as it is");

const lines = (steps, total, describe) => [
  ...steps.map(step => createElement("li", [createElement("span", step.path, { class: "path" }), describe(step)])),
  ...total > steps.length ? [createElement("li", `… and ${number(total - steps.length)} more`)] : [],
];

async function revert() {
  const confirmed = plan;
  const { parameters, action } = target;
  const warnings = confirmed.warnings.map(warning => ` Warning: ${warning}.`).join("");
  const reopening = parameters.reopen ? " Old ACLs are restored exactly, even where that grants access that was taken away since." : "";
  const noted = confirmed.noteCount > 0 ? ` ${counted(confirmed.noteCount, "znode")} will differ from the past; see the notes.` : "";
  if (!await confirmDialog(`Revert ${action}? ${summary(confirmed)}${reopening}${noted}${warnings}`, "Revert")) {
    return;
  }
  $("revert").disabled = true;
  $("plan").textContent = "Reverting …";
  try {
    await undo.apply(parameters, confirmed, confirmed.leftOutCount === 0
      ? `Reverted ${action}.`
      : `Partly reverted ${action}. Left out: ${counted(confirmed.leftOutCount, "path")}.`);
  } finally {
    await reloadView();
  }
}

/**
 * Opens the preview that restores a deleted subtree. The peer finds all transactions of the delete, because the
 * transaction that deleted the znode itself, `zxid`, may be only the last of many. If its start is in doubt, only the
 * timeline opens, for the user to pick.
 */
export async function openBeforeDeletion(path, zxid) {
  const { deletion } = await undo.inTurn(() => get("deletion", zxid ? { path, zxid } : { path }))
    .catch(error => (error.details?.extended ? {} : Promise.reject(error)));
  openPast(path, deletion);
}

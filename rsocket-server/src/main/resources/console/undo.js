// The bar that offers to undo the last delete or revert, and the requests that plan and apply a revert.

import { change, get, UNREACHABLE } from "./peer.js";
import { openPast } from "./route.js";
import { $, escapeInvisible, reporting } from "./text.js";

/** Longer than the peer's limits on planning and applying a revert together. */
const REVERT_TIMEOUT_MILLIS = 640_000;

let offered = null; // the path that the bar refers to, the point before the change, and the change's last zxid
let queue = Promise.resolve();

export function start() {
  $("undo-change").addEventListener("click", reporting("undo-error", undo));
  $("dismiss").addEventListener("click", dismiss);
}

/** Sends the requests one after another, because the peer plans only one revert at a time. */
export function inTurn(request) {
  const result = queue.then(request);
  queue = result.catch(() => {});
  return result;
}

export const preview = parameters => inTurn(() => get("revert", parameters));

/** Applies a previewed revert, and offers to undo as much of it as was applied. */
export async function apply(parameters, { path, code }, message) {
  try {
    const { before, zxid } = await inTurn(() => change("POST", "revert", { ...parameters, code }, undefined, REVERT_TIMEOUT_MILLIS));
    offer(message, path, before, zxid);
  } catch (error) {
    if (error.details?.before) {
      offer(`The revert of ${path} stopped before it was complete.`, path, error.details.before, error.details.zxid);
    } else if (error.status === UNREACHABLE) {
      offer(`The peer did not answer, so the revert of ${path} may or may not have been applied. A new preview shows what is left.`);
    }
    throw error;
  }
}

/**
 * Shows the bar. `before` is the point before the change, and `last` is the change's last zxid, or null if that is unknown.
 * Without a path, the bar has only the message. `deletion` is the range of zxids if the change was a delete.
 */
export function offer(message, path, before, last, deletion) {
  offered = { path, before, last, deletion };
  $("done-text").textContent = escapeInvisible(message);
  $("undo-error").textContent = "";
  $("done").hidden = false;
  $("undo-change").hidden = path === undefined;
  $(path === undefined ? "dismiss" : "undo-change").focus();
}

export function dismiss() {
  offered = null;
  $("done").hidden = true;
}

/**
 * Undoes the change at once if the revert is exact and touches nothing else. If another client has changed the subtree
 * since, or the plan has notes or fails, the user gets the preview instead.
 */
async function undo() {
  const { path, before, last, deletion } = offered;
  const target = deletion ? { deletion } : { at: before };
  $("undo-change").disabled = true;
  try {
    // The order matters: a change after the second preview makes the first one's code invalid.
    const plan = await preview({ path, ...target }).catch(() => null);
    const since = plan && last && await preview({ path, at: last }).catch(() => null);
    if (since?.transactions === 0 && plan.transactions > 0 && plan.noteCount === 0 && (!deletion || plan.warnings.length === 0)) {
      await apply({ path, ...target }, plan, `Undone: ${path} is as it was before.`);
      dispatchEvent(new Event("hashchange")); // reloads the view
    } else {
      $("undo-error").textContent = "This cannot be undone in one step. Check the preview in the Undo view.";
      openPast(path, deletion ?? before);
    }
  } finally {
    $("undo-change").disabled = false;
    $("undo-change").focus();
  }
}

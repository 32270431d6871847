// The bar that reports the last change and offers to undo it, and the requests that plan and apply a revert.

import { change, CONFLICT, get, GONE, UNREACHABLE } from "./peer.js";
import { openPast } from "./route.js";
import { $, escapeInvisible, reporting } from "./text.js";
import { pointBefore } from "./units.js";

/** Longer than the peer's limits on planning and applying a revert together. */
const REVERT_TIMEOUT_MILLIS = 640_000;

/** More than a plan of the admin port can hold, so that a preview lists every znode. */
const STEPS_MAX = 100_000;

let offered = null; // the action of the bar's button
let queue = Promise.resolve();

export function start() {
  $("undo-change").addEventListener("click", reporting("undo-error", () => offered()));
  $("dismiss").addEventListener("click", dismiss);
}

/** Sends the requests one after another, because the peer plans only one revert at a time. */
export function inTurn(request) {
  const result = queue.then(request);
  queue = result.catch(() => {});
  return result;
}

export const pointBeforeDeletion = deletion => pointBefore(deletion.split("-")[0]);

const preview = parameters => inTurn(() => get("revert", parameters));

const post = (parameters, only, timeoutMillis) =>
  change("POST", "revert", { ...parameters, limit: STEPS_MAX, ...only && { only: 1 } }, only?.join("\n"), timeoutMillis);

/** Previews a revert with all its steps. `only` has the znodes to revert, or is null for all. */
export const previewAll = (parameters, only) => post({ ...parameters, preview: 1 }, only);

/** Applies a previewed revert. Resolves to the peer's reply, which has a `failure` if the revert was refused or has stopped. */
export function apply(parameters, code, only = null) {
  return inTurn(() => post({ ...parameters, code }, only, REVERT_TIMEOUT_MILLIS))
    .catch(error => ({ ...error.details, failure: explain(error, parameters) }));
}

function explain({ status, message }, { path, partial }) {
  if (status === UNREACHABLE) {
    return `The peer did not answer, so the revert of ${path} may or may not have been applied. A new preview shows what is left.`;
  }
  return status === CONFLICT && !partial ? `${message}. Tick Partial to revert beside running writers.` : message;
}

/** Shows the bar. If there is a `label`, the bar also has a button that runs the action. */
export function offer(message, label, action) {
  offered = action;
  $("done-text").textContent = escapeInvisible(message);
  $("undo-error").textContent = "";
  $("done").hidden = false;
  $("undo-change").hidden = !label;
  $("undo-change").textContent = label;
  $(label ? "undo-change" : "dismiss").focus();
}

export function dismiss() {
  offered = null;
  $("done").hidden = true;
}

/**
 * Undoes a delete of `count` znodes, from the zxid `first` to `last`, at once if the revert is exact and touches nothing else.
 * If another client has changed the subtree since, or the plan has notes or fails, the user gets the review instead.
 */
export async function undelete(path, first, last, count) {
  let target = { deletion: `${first}-${last}` };
  // The order matters: a change after the last preview makes the plan's code invalid.
  const plan = await preview({ path, ...target }).catch(error => {
    // Right after a purge, the peer cannot tell that the deletion began at `first`, but it can go back to that point.
    target = error.status === GONE ? { at: pointBefore(first) } : target;
    return target.at && preview({ path, ...target }).catch(() => null);
  });
  const isExact = plan?.transactions > 0 && plan.noteCount + plan.leftOutCount + plan.warnings.length === 0
    && (target.deletion || plan.counts.CREATE === count && plan.counts.UPDATE + plan.counts.DELETE + plan.counts.REPLACE === 0);
  const since = isExact && await preview({ path, at: last }).catch(() => null);
  if (since?.transactions !== 0) {
    openPast(path, target.deletion ?? target.at);
    return;
  }
  const { failure, leftOutCount, before } = await apply({ path, ...target }, plan.code);
  if (before) {
    const message = failure || leftOutCount > 0 ? `The undo of ${path} is not complete.` : `Undone: ${path} is as it was before.`;
    offer(message, "Delete again …", () => openPast(path, before));
  }
  $("undo-error").textContent = escapeInvisible(failure ?? "");
  dispatchEvent(new Event("hashchange")); // reloads the view
}

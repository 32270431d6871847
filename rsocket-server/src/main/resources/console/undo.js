// The bar that reports the last change and offers to undo it, and the requests that plan and apply a revert.

import { change, CONFLICT, get, UNREACHABLE } from "./peer.js";
import { openPast } from "./route.js";
import { $, escapeInvisible, reporting } from "./text.js";
import { pointBefore } from "./units.js";

/** Longer than the peer's limits on planning and applying a revert together. */
const REVERT_TIMEOUT_MILLIS = 640_000;

/** More than a plan of the admin port can hold, so that a preview lists every znode. */
const STEPS_MAX = 100_000;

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

/** Shows the bar for a change that is undone in a review, which the function `review` opens. */
export function offerReview(message, path, review) {
  offer(message, path);
  offered.review = review;
}

export function dismiss() {
  offered = null;
  $("done").hidden = true;
}

/**
 * Undoes the change at once if the revert is exact and touches nothing else. If another client has changed the subtree
 * since, or the plan has notes or fails, the user gets the review instead.
 */
async function undo() {
  const { path, before, last, deletion, review } = offered;
  if (review) {
    review();
    return;
  }
  const target = deletion ? { deletion } : { at: before };
  $("undo-change").disabled = true;
  try {
    // The order matters: a change after the second preview makes the first one's code invalid.
    const plan = await preview({ path, ...target }).catch(() => null);
    const since = plan && last && await preview({ path, at: last }).catch(() => null);
    if (since?.transactions === 0 && plan.transactions > 0 && plan.noteCount === 0 && plan.leftOutCount === 0 && (!deletion || plan.warnings.length === 0)) {
      const { failure, leftOutCount, before: beforeUndo, zxid } = await apply({ path, ...target }, plan.code);
      if (beforeUndo) {
        offer(failure || leftOutCount > 0 ? `The undo of ${path} is not complete.` : `Undone: ${path} is as it was before.`, path, beforeUndo, zxid);
      }
      $("undo-error").textContent = escapeInvisible(failure ?? "");
      dispatchEvent(new Event("hashchange")); // reloads the view
    } else {
      openPast(path, deletion ?? before);
    }
  } finally {
    $("undo-change").disabled = false;
    $("undo-change").focus();
  }
}

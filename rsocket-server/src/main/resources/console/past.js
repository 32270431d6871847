// The Undo view, which leads through three steps: find an accident in the timeline, review its revert, and see the result.
// The URL holds the subtree, and either the timeline's window or the point that is reviewed.

import * as point from "./point.js";
import * as purge from "./purge.js";
import { onPurge } from "./purged.js";
import * as result from "./result.js";
import * as review from "./review.js";
import { $ } from "./text.js";
import * as timeline from "./timeline.js";
import * as undo from "./undo.js";

const STEPS = ["find", "review", "result"];

export function start() {
  timeline.start();
  point.start();
  purge.start();
  onPurge(() => $("find").checkVisibility() && timeline.show({}));
  review.start(outcome => {
    result.show(outcome);
    showStep("result");
  });
}

/** Shows the route's review or timeline. Without a path, the timeline keeps its last choices. */
export function show(route) {
  showStep(route.at ? "review" : "find");
  if (route.at) {
    undo.dismiss();
    review.show(route);
  } else {
    timeline.show(route);
  }
}

function showStep(shown) {
  const isNew = $(shown).hidden;
  STEPS.forEach((step, index) => {
    $(step).hidden = step !== shown;
    $("past-steps").children[index].ariaCurrent = step === shown ? "step" : null;
  });
  $("past-actions").hidden = shown !== "find";
  $("to-timeline").href = $("result-back").href = timeline.location();
  if (isNew) {
    scrollTo(0, 0);
    $(shown).querySelector("h2").focus({ preventScroll: true });
  }
}

/** Loads a step again if it has failed to load, which may be due to a lost connection. */
export function retry() {
  if (!$("find").hidden) {
    timeline.retry();
  } else if (!$("review").hidden) {
    review.retry();
  }
}

// The second step of an undo: previews the revert of a subtree, and applies it. The list, the summary and the button
// always belong to the same preview, so every choice asks the peer for a new one.

import { confirmDialog } from "./dialog.js";
import * as pasttree from "./pasttree.js";
import { get, GONE, NOT_FOUND } from "./peer.js";
import { previewSelection, withBlocked, written } from "./plan.js";
import { onPurge } from "./purged.js";
import { absolute, current, open, openPast, parentOf, pastLocationOf } from "./route.js";
import { Selection } from "./selection.js";
import * as steps from "./steps.js";
import * as story from "./story.js";
import { startTabs } from "./tabs.js";
import { $, createElement, escapeInvisible, reporting } from "./text.js";
import * as undo from "./undo.js";
import { counted, number } from "./units.js";

/** In place of a point, the URL may have the zxids of a deletion. */
const DELETION = /^\d+:\d+-\d+:\d+$/;
const OPTIONS = ["partial", "reopen", "overwrite"];
const ACTIONS = { CREATE: "create", UPDATE: "update", DELETE: "delete", REPLACE: "replace" };

let subject = null; // the route's path and point, a promise of their description, and the selection
let previewed = null; // the latest request, and its `plan` once that is shown
let nextChoices = {}; // the `options`, `except` and `selection` that the next review starts with
let onResult = null;
let selectFirstTab = null;

export function start(showResult) {
  onResult = showResult;
  steps.start(preview);
  onPurge(forgetValues);
  selectFirstTab = startTabs($("review-tabs"), showTree);
  [...OPTIONS, "except"].forEach(id => $(id).addEventListener("change", () => {
    subject.selection.decide();
    if (id === "overwrite" || id === "reopen") {
      subject.selection.unblock();
    }
    preview();
  }));
  $("preview-again").addEventListener("click", preview);
  $("revert").addEventListener("click", reporting("revert-error", revert));
  $("restore-parent").addEventListener("click", reporting("revert-error", () => openBeforeDeletion(parentOf(subject.path))));
}

/** Opens a review with these choices. They never come from the URL, because they are decided for each revert. */
function openWith(location, choices) {
  nextChoices = choices;
  open(location);
}

export function show({ path, at }) {
  const { options = [], except = [], selection = new Selection() } = nextChoices;
  nextChoices = {};
  const isDeletion = DELETION.test(at);
  const verb = isDeletion ? "Undelete" : "Revert";
  const shown = subject = { path, at, isDeletion, verb, selection, description: story.describe(path, at, isDeletion) };
  const showTitle = ({ title, cause }) => {
    $("past-title").textContent = escapeInvisible(`${verb} ${title}`);
    $("past-cause").textContent = escapeInvisible(cause);
  };
  showTitle({ title: path, cause: "" });
  shown.description.then(description => subject === shown && showTitle(description));
  OPTIONS.forEach(id => ($(id).checked = options.includes(id)));
  $("overwrite").parentElement.hidden = !isDeletion;
  $("except").value = except.join("\n");
  $("revert").textContent = verb + " …";
  $("plan-warnings").replaceChildren();
  steps.clear(selection);
  selectFirstTab();
  preview();
}

/** The operator's choices stay. A review that is not visible is planned again when it is opened. */
function forgetValues() {
  previewed = { ...previewed }; // a plan that is still on its way may have been made before the purge
  steps.clear(subject?.selection);
  $("past-tree").replaceChildren();
  if ($("review").checkVisibility()) {
    showTree();
    plan();
  }
}

export function retry() {
  if ($("plan-error").textContent) {
    plan();
  }
}

function showTree() {
  if (!$("past-tree").hidden) {
    pasttree.show(subject.path, subject.isDeletion ? undo.pointBeforeDeletion(subject.at) : subject.at);
  }
}

function preview() {
  $("revert-error").textContent = "";
  return plan();
}

async function plan() {
  const { path, at, isDeletion, description, selection } = subject;
  const request = previewed = {
    parameters: {
      path,
      [isDeletion ? "deletion" : "at"]: at,
      ...Object.fromEntries(OPTIONS.filter(id => $(id).checked).map(id => [id, 1])),
      except: $("except").value.split("\n").filter(Boolean).map(absolute),
    },
  };
  $("revert").disabled = $("restore-parent").hidden = true;
  $("plan").replaceChildren(createElement("span", "Planning …", { class: "loading" }));
  $("plan-error").textContent = "";
  try {
    const { warnings } = await description;
    const planned = await previewSelection(request.parameters, selection, () => previewed === request);
    if (previewed === request) {
      request.plan = { ...planned, warnings: [...planned.warnings, ...warnings] };
      showPlan(request.plan);
    }
  } catch (error) {
    if (previewed === request) {
      $("plan").textContent = "";
      $("plan-error").textContent = escapeInvisible(error.message);
      $("restore-parent").hidden = error.status !== NOT_FOUND;
      steps.showFailure();
    }
  }
}

function showPlan(planned) {
  const { path, steps: [first] } = planned;
  if (first?.path === path && first.action === "DELETE") {
    planned.warnings.unshift(`${path} did not exist at that point, so it is deleted with all its descendants`);
  }
  $("plan").textContent = summary(planned);
  $("plan-warnings").replaceChildren(...planned.warnings.map(warning => createElement("li", `Warning: ${warning}.`, { class: "notice" })));
  $("revert").disabled = planned.transactions === 0;
  steps.show(planned);
}

function summary({ counts, transactions, leftOutCount, blocked, spared, only }) {
  const omitted = leftOutCount + blocked.length;
  if (transactions === 0 && spared > 0) {
    return only?.length > 0 || omitted > 0 ? "Everything that is selected is left out." : "Nothing is selected.";
  }
  if (transactions === 0) {
    return omitted > 0 ? "Everything that differs is left out." : "There is nothing to revert.";
  }
  return `This will ${listWrites(counts, "")}, `
    + (transactions === 1 ? "in one transaction." : `in ${number(transactions)} transactions. Clients can see the states in between.`)
    + (omitted > 0 ? ` It leaves out ${counted(omitted, "znode")}.` : "")
    + (spared > 0 ? ` ${counted(spared, "path is", "paths are")} unticked or excluded.` : "");
}

const listWrites = (counts, ending) => new Intl.ListFormat("en").format(Object.entries(ACTIONS)
  .filter(([action]) => counts[action] > 0).map(([action, verb]) => `${verb}${ending} ${counted(counts[action], "znode")}`));

async function revert() {
  const reverted = subject;
  const { parameters, plan: confirmed } = previewed;
  const { path, at, verb, isDeletion, selection } = reverted;
  const hidden = steps.hiddenCount();
  const { title } = await reverted.description;
  const question = [
    `${verb} ${title}? ${summary(confirmed)}`,
    hidden > 0 && `The filter hides ${counted(hidden, "selected znode")}.`,
    parameters.reopen && "Old ACLs are restored exactly, even where that grants access that was taken away since.",
    parameters.overwrite && "Znodes that were created again are overwritten.",
    ...confirmed.warnings.map(warning => `Warning: ${warning}.`),
  ].filter(Boolean).join(" ");
  if (!await confirmDialog(question, verb, null, { destructive: !isDeletion || Boolean(parameters.overwrite) })) {
    return;
  }
  const isStillShown = () => subject === reverted && current().view === "past" && !$("review").hidden;
  if (isStillShown()) {
    $("review").inert = true;
    $("plan").replaceChildren(createElement("span", "Reverting …", { class: "loading" }));
  }
  // An age would name a later point by now, so the preview's point is sent.
  const outcome = withBlocked(await undo.apply({ ...parameters, ...!isDeletion && { at: confirmed.at } }, confirmed.code, confirmed.only), confirmed);
  const finished = Date.now();
  const undoRevert = () => {
    const paths = written(confirmed, outcome);
    openWith(story.locationOf(path, outcome.before, { timeMillis: finished, cause: "your revert" }), { selection: new Selection(paths, paths) });
  };
  $("review").inert = false;
  const headline = outcome.failure ? `The revert of ${path} stopped before it was complete`
    : `${outcome.leftOutCount > 0 ? "Partly " + verb.toLowerCase() : verb}${isDeletion ? "d" : "ed"} ${title}`;
  if (!isStillShown()) {
    undo.offer(outcome.failure ?? headline + ".", outcome.before && "Undo …", undoRevert);
  } else if (outcome.failure && !outcome.before) {
    $("revert-error").textContent = escapeInvisible(outcome.failure);
    await plan();
  } else {
    const leftOut = new Set(outcome.leftOut.map(item => item.path));
    const reviewRest = () => openWith(pastLocationOf(path, { at: isDeletion ? at : confirmed.at }), {
      options: [...OPTIONS.filter(id => parameters[id]), ...outcome.restoredBy],
      except: parameters.except,
      selection: selection.narrowed(each => outcome.failure || leftOut.has(each)),
    });
    // Only a revert that is neither partial nor stopped is known to have made all the preview's writes.
    const writes = !parameters.partial && !outcome.failure && listWrites(confirmed.counts, "d");
    onResult({ ...outcome, headline, writes, path, spared: confirmed.spared, reviewRest, undoRevert });
  }
}

/**
 * Opens the review that restores a deleted subtree. The peer finds all transactions of the delete, because the
 * transaction that deleted the znode itself, `zxid`, may be only the last of many. If its start is in doubt or
 * not kept, the timeline opens, for the user to pick, unless the ensemble keeps no past at all.
 */
export async function openBeforeDeletion(path, zxid) {
  const { deletion } = await undo.inTurn(() => get("deletion", zxid ? { path, zxid } : { path }))
    .catch(error => (error.details?.extended ? {} : error.status === GONE ? get("past", { path }) : Promise.reject(error)));
  openPast(path, deletion);
}

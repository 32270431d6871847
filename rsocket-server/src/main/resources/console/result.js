// The last step of an undo: what a revert has done, what it has left out, and how to restore that.

import { locationOf } from "./route.js";
import { $, createElement, escapeInvisible, icon } from "./text.js";
import { counted, number } from "./units.js";

const LISTED_MAX = 100;
const REMEDIES = { overwrite: "Overwrite", reopen: "Reopen" };

/**
 * Takes the peer's reply, with the review's `path`, a `headline`, the `writes` if they are known, the number of paths that the
 * operator has `spared`, and the functions that open the next review.
 */
export function show({ headline, writes, failure, path, spared, applied, before, leftOutCount, leftOut, restoredBy, reviewRest, undoRevert }) {
  const level = failure ? "bad" : leftOutCount > 0 ? "warning" : "good";
  $("result").dataset.level = level;
  $("result-title").replaceChildren(icon(level), escapeInvisible(headline));
  $("result-text").textContent = escapeInvisible([
    failure,
    applied === 0 ? "Nothing was written." : `The revert ${writes || "applied " + counted(applied, "transaction")}.`,
    level === "good" && spared === 0 && "Nothing was left out.",
    spared > 0 && `${counted(spared, "unticked or excluded path was", "unticked or excluded paths were")} not changed.`,
  ].filter(Boolean).join(" "));

  $("left-out").hidden = leftOutCount === 0;
  $("left-out-title").textContent = `${counted(leftOutCount, "znode was", "znodes were")} left out`;
  $("left-out-list").replaceChildren(...leftOut.slice(0, LISTED_MAX).map(item => createElement("li", [
    createElement("span", item.path, { class: "path" }),
    createElement("span", item.reason + (item.restoredBy.length > 0 ? `; ${names(item.restoredBy)} restores it` : ""), { class: "hint" }),
  ])));
  $("left-out-hint").textContent = (leftOutCount > LISTED_MAX ? `And ${number(leftOutCount - LISTED_MAX)} more. ` : "")
    + "Another review lists what still differs. Nothing is written until you confirm it.";
  $("restore-rest").hidden = level === "good" && spared === 0;
  $("restore-rest").classList.toggle("primary", level !== "good");
  $("restore-rest").textContent = restoredBy.length > 0 ? `Review the rest with ${names(restoredBy)} …` : "Review the rest …";
  $("restore-rest").onclick = reviewRest;

  $("result-znodes").href = locationOf(path);
  $("undo-revert").hidden = !before;
  $("undo-revert").onclick = undoRevert;
}

const names = options => options.map(option => REMEDIES[option]).join(" and ");

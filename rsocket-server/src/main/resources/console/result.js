// The last step of an undo: what a revert has done, what it has left out, and how to restore that.

import { openWith } from "./review.js";
import { locationOf } from "./route.js";
import * as story from "./story.js";
import { $, createElement, escapeInvisible, icon } from "./text.js";
import { counted, number } from "./units.js";

const REMEDIES = { overwrite: "Overwrite", reopen: "Reopen" };

/** Takes the peer's reply, with the review's `path`, `at` and `options`, a `headline`, and the `writes` if they are known. */
export function show({ headline, writes, failure, path, at, options, applied, before, leftOutCount = 0, leftOut = [], restoredBy = [] }) {
  const level = failure ? "bad" : leftOutCount > 0 ? "warning" : "good";
  $("result").dataset.level = level;
  $("result-title").replaceChildren(icon(level), escapeInvisible(headline));
  $("result-text").textContent = escapeInvisible([
    failure,
    applied === 0 ? "Nothing was written." : `The revert ${writes || "applied " + counted(applied, "transaction")}.`,
    level === "good" && "Nothing was left out.",
  ].filter(Boolean).join(" "));

  $("left-out").hidden = leftOutCount === 0;
  $("left-out-title").textContent = `${counted(leftOutCount, "znode was", "znodes were")} left out`;
  $("left-out-list").replaceChildren(...leftOut.map(item => createElement("li", [
    createElement("span", item.path, { class: "path" }),
    createElement("span", item.reason + (item.restoredBy.length > 0 ? `; ${names(item.restoredBy)} restores it` : ""), { class: "hint" }),
  ])));
  $("left-out-hint").textContent = (leftOutCount > leftOut.length ? `And ${number(leftOutCount - leftOut.length)} more. ` : "")
    + "Another review lists what still differs. Nothing is written until you confirm it.";
  $("restore-rest").hidden = level === "good";
  $("restore-rest").textContent = restoredBy.length > 0 ? `Review the rest with ${names(restoredBy)} …` : "Review the rest …";
  $("restore-rest").onclick = () => openWith(path, at, [...options, ...restoredBy]);

  $("result-znodes").href = locationOf(path);
  $("undo-revert").hidden = !before;
  $("undo-revert").href = before && story.locationOf(path, before, { timeMillis: Date.now(), cause: "your revert" });
}

const names = options => options.map(option => REMEDIES[option]).join(" and ");

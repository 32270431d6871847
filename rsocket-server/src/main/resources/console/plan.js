// Previews a revert. A plan of the whole subtree says what can be ticked, and a second plan says what the ticked znodes need.

import { isWrite } from "./selection.js";
import { quoted } from "./text.js";
import * as undo from "./undo.js";
import { number } from "./units.js";

/** The admin port's limit on the body of a request. */
const LIST_BYTES_MAX = 1 << 20;

/**
 * Resolves to the peer's preview of the selected znodes, or to null once `isCurrent` returns false. The preview also has:
 * - `offered`: the steps to list, whether or not they are ticked;
 * - `only`: the paths to apply it with, or null for all;
 * - `blocked`: the wanted znodes that cannot be restored, and that the peer does not report because `only` lacks them;
 * - `spared`: the number of znodes and subtrees that stay because they are unticked or excluded.
 */
export async function previewSelection(parameters, selection, isCurrent) {
  const ask = (asked, only) => undo.inTurn(() => isCurrent() && undo.previewAll(asked, only));
  const whole = await ask(parameters, null);
  if (!isCurrent()) {
    return null;
  }
  const isExclusion = step => parameters.except.includes(step.path);
  const offered = selection.offer(whole.steps.filter(step => !isExclusion(step)));
  const exclusions = whole.steps.filter(isExclusion).map(step => step.path);
  const wanted = offered.filter(step => selection.has(step.path));
  const spared = offered.length - wanted.length + exclusions.length;
  const unmatched = parameters.except
    .filter(path => !exclusions.some(excluded => (path + "/").startsWith(excluded + "/")))
    .map(path => `the exclusion ${quoted(path)} matches no znode that differs; check its spelling`);

  const only = wanted.filter(isWrite).map(step => step.path);
  const fits = new Blob([only.join("\n")]).size <= LIST_BYTES_MAX;
  if (!selection.isDecided || !fits && only.length === whole.steps.filter(isWrite).length) {
    return { ...whole, offered, only: null, blocked: [], spared, warnings: [...unmatched, ...whole.warnings] };
  }
  if (!fits) {
    throw new Error(`The ${number(only.length)} selected paths exceed 1 MiB. Revert them in parts, or tick all and exclude subtrees instead.`);
  }
  const chosen = await ask({ ...parameters, ...parameters.at && { at: whole.at } }, only);
  if (!isCurrent()) {
    return null;
  }
  // Only the first omissions come with the options that restore them, so the others get those of the whole plan.
  const known = new Map(whole.leftOut.map(item => [item.path, item]));
  const blocked = wanted.filter(step => !isWrite(step) && (known.has(step.path) || whole.leftOutCount > known.size))
    .map(({ path, note }) => known.get(path) ?? { path, reason: note, restoredBy: [], mayBeRestoredBy: whole.restoredBy });
  return { ...chosen, offered, only, blocked, spared, warnings: [...unmatched, ...chosen.warnings] };
}

/** Adds the znodes that the preview could not restore to those that the peer reports in its reply to the revert. */
export function withBlocked({ leftOutCount = 0, leftOut = [], restoredBy = [], ...outcome }, { blocked }) {
  return {
    ...outcome,
    leftOutCount: leftOutCount + blocked.length,
    leftOut: [...leftOut, ...blocked],
    restoredBy: [...new Set([...restoredBy, ...blocked.flatMap(item => item.mayBeRestoredBy ?? item.restoredBy)])],
  };
}

/** Returns the paths that a revert has written: those of its preview, unless they were left out for a new reason. */
export function written({ steps }, { leftOut }) {
  const reasons = new Map(leftOut.map(item => [item.path, item.reason]));
  return steps.filter(step => isWrite(step) && (!reasons.has(step.path) || step.note?.includes(reasons.get(step.path))))
    .map(step => step.path);
}

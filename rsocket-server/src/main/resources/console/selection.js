// The znodes that the operator wants to revert. Until the first choice, these are all that differ. From then on, the
// selection is a list that only the operator adds to, so a revert never changes a znode that was not shown as ticked.

import { parentOf } from "./route.js";

export const isWrite = step => step.action !== "KEEP";

export class Selection {
  #wanted; // the paths, or null before the first plan
  #scope;
  #isDecided;
  #offered = new Map(); // the steps of the latest plan of the whole subtree, by path
  #blocked = new Set(); // the paths that this plan cannot restore

  /** `wanted` has the paths that start ticked. If there is a `scope`, no path outside it is offered. */
  constructor(wanted = null, scope = null) {
    this.#wanted = wanted && new Set(wanted);
    this.#scope = scope && new Set(scope);
    this.#isDecided = wanted !== null;
  }

  get isDecided() {
    return this.#isDecided;
  }

  decide() {
    this.#isDecided = true;
  }

  /** Lets the next plan tick the wanted znodes that it can restore, because the operator has changed an option. */
  unblock() {
    this.#blocked.clear();
  }

  /** Returns a selection for another review, in which only the wanted paths that pass the test start ticked. */
  narrowed(test) {
    return new Selection([...this.#wanted].filter(test), this.#scope);
  }

  /** Takes the steps of a new plan of the whole subtree, and returns those to list. */
  offer(steps) {
    const listed = steps.filter(step => this.#scope?.has(step.path) ?? true);
    if (!this.#isDecided || this.#wanted === null) {
      this.#wanted = new Set(listed.map(step => step.path));
    } else {
      listed.filter(step => isWrite(step) && this.#blocked.has(step.path)).forEach(step => this.#wanted.delete(step.path));
    }
    this.#offered = new Map(listed.map(step => [step.path, step]));
    this.#blocked = new Set(listed.filter(step => !isWrite(step)).map(step => step.path));
    return listed;
  }

  /** A znode cannot come back without its ancestors. */
  has(path) {
    return [path, ...this.#missingAncestors(path)].every(each => this.#wanted.has(each));
  }

  set(path, isWanted) {
    this.decide();
    if (isWanted) {
      [path, ...this.#missingAncestors(path)].forEach(each => this.#wanted.add(each));
    } else {
      this.#wanted.delete(path);
    }
  }

  #missingAncestors(path) {
    const parent = parentOf(path);
    return path !== "/" && this.#offered.get(parent)?.action === "CREATE" ? [parent, ...this.#missingAncestors(parent)] : [];
  }
}

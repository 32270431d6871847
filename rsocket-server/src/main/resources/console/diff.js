// Shows the difference between two texts, line by line. It is computed by jsdiff (https://github.com/kpdecker/jsdiff), whose
// file the build copies to console/diff.

/* global Diff */

import { button, createElement } from "./text.js";
import { counted } from "./units.js";

const CONTEXT_LINES = 2;
const LINES_PER_CLICK = 200;

/** Limits on the work of a comparison. Beyond them, whole texts or whole lines are shown as replaced. */
const LINE_EDITS_MAX = 500;
const WORD_EDITS_MAX = 40;

/** Lines that only `before` has are marked with a minus, and those that only `after` has with a plus. */
export function diff(before, after) {
  const [old, fresh] = [before, after].map(text => (text === "" ? [] : text.split("\n")));
  if ([old, fresh].every(lines => lines.length === 0 || lines.at(-1) === "")) {
    [old, fresh].forEach(lines => lines.pop()); // the last line end starts no further line
  }
  const parts = Diff.diffArrays(old, fresh, { maxEditLength: LINE_EDITS_MAX }) ?? [{ removed: true, value: old }, { added: true, value: fresh }];
  const numbers = { old: 0, fresh: 0 };
  return createElement("div", parts.flatMap((part, index) => {
    const counterpart = part.removed ? parts[index + 1]?.added && parts[index + 1] : part.added && parts[index - 1]?.removed && parts[index - 1];
    const lines = part.value.map((text, offset) => ({
      text,
      other: counterpart ? counterpart.value[offset] : undefined,
      kind: part.removed ? "removed" : part.added ? "added" : "same",
      numbers: [part.added ? "" : ++numbers.old, part.removed ? "" : ++numbers.fresh],
    }));
    if (part.added || part.removed || parts.length === 1) {
      return page(lines);
    }
    const head = index === 0 ? 0 : CONTEXT_LINES;
    const tail = lines.length - (index === parts.length - 1 ? 0 : CONTEXT_LINES);
    return tail - head <= 1 ? page(lines) : [...page(lines.slice(0, head)), fold(lines.slice(head, tail)), ...page(lines.slice(tail))];
  }), { class: "diff" });
}

const page = lines => [...lines.slice(0, LINES_PER_CLICK).map(line), ...lines.length > LINES_PER_CLICK ? [fold(lines.slice(LINES_PER_CLICK))] : []];

function fold(lines) {
  const text = "Show " + counted(lines.length, lines[0].kind === "same" ? "unchanged line" : "more line");
  const element = button(text, text, () => element.replaceWith(...page(lines)));
  return element;
}

function line({ text, other, kind, numbers }) {
  return createElement("div", [
    ...numbers.map(number => createElement("span", number, { "aria-hidden": true })),
    createElement({ removed: "del", added: "ins", same: "span" }[kind], words(text, other), { class: "text" }),
  ], { class: kind });
}

/** Marks the words that the line's counterpart lacks. A carriage return is shown only where it is the difference. */
function words(text, other) {
  if (other === undefined) {
    return visible(text.replace(/\r$/, ""));
  }
  const end = text.endsWith("\r") && other.endsWith("\r") ? "" : "␍";
  const [mine, theirs] = [text, other].map(each => each.replace(/\r$/, end));
  const parts = Diff.diffWordsWithSpace(mine, theirs, { maxEditLength: WORD_EDITS_MAX }) ?? [{ value: mine }];
  return parts.filter(part => !part.added).flatMap(part => (part.removed ? createElement("mark", visible(part.value)) : visible(part.value)));
}

/** createElement() escapes all control characters of a string, but a tab should stay a tab. */
const visible = text => text.split(/(\t)/).map(part => (part === "\t" ? new Text(part) : part));

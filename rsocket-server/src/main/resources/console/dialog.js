// Questions in a modal dialog.

import { onPurge } from "./purged.js";
import { $, createElement, escapeInvisible, escapeInvisibleInLines } from "./text.js";

let previous = Promise.resolve();

// A question about a value must neither show a purged one nor write it back.
onPurge(() => $("shown").hidden || $("question").close("no"));

/**
 * Shows a confirmation dialog, and resolves to true if the user confirms. The optional `content` is a text or form
 * field to show with the question. The button is red, unless the action deletes and overwrites nothing. A question
 * waits until the previous one is answered, so that a click confirms only the question that the user has read.
 */
export function confirmDialog(question, confirmLabel, content, { destructive = true } = {}) {
  return previous = previous.then(() => ask(question, confirmLabel, content, destructive));
}

function ask(question, confirmLabel, content, destructive) {
  const dialog = $("question");
  const isText = typeof content === "string";
  $("question-text").textContent = escapeInvisible(question);
  $("agree").textContent = confirmLabel;
  $("agree").classList.toggle("danger", destructive);
  $("shown").hidden = !isText;
  $("shown").textContent = isText ? escapeInvisibleInLines(content) : "";
  $("field").replaceChildren(content instanceof Node ? content : "");
  $("cancel").onclick = () => dialog.close("no");
  dialog.returnValue = "no";
  dialog.showModal();
  return new Promise(resolve => dialog.addEventListener("close", () => {
    $("shown").textContent = "";
    resolve(dialog.returnValue === "yes");
  }, { once: true }));
}

/** Asks for one line of text, and resolves to null if the user cancels. */
export async function promptDialog(question, confirmLabel, attributes) {
  const field = createElement("input", null, { required: "", autofocus: "", "aria-labelledby": "question-text", ...attributes });
  const confirmed = await confirmDialog(question, confirmLabel, field, { destructive: false });
  field.remove();
  return confirmed ? field.value : null;
}

/** Asks for one of the `[value, label]` choices, none of which is preselected. Resolves to null if the user cancels. */
export async function chooseDialog(question, confirmLabel, choices) {
  const field = createElement("div", choices.map(([value, label]) =>
    createElement("label", [createElement("input", null, { type: "radio", name: "choice", required: "", value }), label], { class: "check" })),
  { role: "radiogroup", "aria-labelledby": "question-text" });
  const confirmed = await confirmDialog(question, confirmLabel, field, { destructive: false });
  field.remove();
  return confirmed ? field.querySelector(":checked").value : null;
}

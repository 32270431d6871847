// Tables that become lists on narrow screens.

import { createElement, emptyState, entries, update } from "./text.js";

/** An empty table shows the icon of its view, with the text `whenEmpty`. */
export function fillTable(table, names, rows, whenEmpty) {
  const head = createElement("tr", names.map(name => createElement("th", name)));
  update(table, rows.length === 0 ? [noteRow(names, emptyState(table.closest(".view").id, whenEmpty))] : [head, ...rows]);
}

/**
 * Creates a table row. Each cell stores its column name, which is shown as a label on narrow screens. An array value is
 * shown as one line per element.
 */
export const row = (names, cells) => createElement("tr", cells.map((value, index) =>
  createElement("td", Array.isArray(value) ? lines(value) : value ?? "–", { "data-label": names[index] })));

const lines = values => (values.length === 0 ? "–" : entries("div", values));

export const noteRow = (names, note) => createElement("tr", createElement("td", note, { colspan: names.length }), { class: "note" });
export const actions = (...buttons) => createElement("div", buttons, { class: "actions" });

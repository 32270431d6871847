// Tables that become lists on narrow screens.

import { entries, made, update } from "./text.js";

export function fillTable(table, names, rows, whenEmpty) {
  const head = made("tr", names.map(name => made("th", name)));
  update(table, rows.length === 0 ? [noteRow(names, whenEmpty)] : [head, ...rows]);
}

/** Each cell carries its column name, for the list layout. An array becomes one line per element. */
export const row = (names, cells) => made("tr", cells.map((value, index) =>
  made("td", Array.isArray(value) ? lines(value) : value ?? "–", { "data-label": names[index] })));

const lines = values => (values.length === 0 ? "–" : entries("div", values));

export const noteRow = (names, note) => made("tr", made("td", note, { colspan: names.length }), { class: "note" });
export const actions = (...buttons) => made("div", buttons, { class: "actions" });

// Untrusted strings are only ever inserted as text. Control and format characters are escaped, because they could
// reorder or disguise the surrounding text.

const UNSEEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const DEPTH_MAX = 40;

export const $ = id => document.getElementById(id);

export function shown(text) {
  const escaped = unit => "\\u" + unit.charCodeAt(0).toString(16).padStart(4, "0");
  return String(text).replace(UNSEEN, sign => sign.split("").map(escaped).join(""));
}

/** Like shown(), but keeps line breaks and tabs. */
export const shownInLines = text => text.split(/(\r?\n|\t)/).map((part, place) => (place % 2 ? part : shown(part))).join("");

/** Pretty-prints JSON without parsing it, so that numbers and keys stay exactly as written. */
export function laidOut(json) {
  let depth = 0;
  const newLine = () => "\n" + "  ".repeat(Math.min(depth, DEPTH_MAX));
  return json.replace(/"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, part => {
    switch (part) {
      case "{":
      case "[":
        depth++;
        return part + newLine();
      case "}":
      case "]":
        depth--;
        return newLine() + part;
      case ",":
        return part + newLine();
      case ":":
        return ": ";
      default:
        return part.startsWith('"') ? part : part.replace(/\s/g, "");
    }
  });
}

/** Fills a description list. An array becomes one entry per element, so a string cannot fake a second entry. */
export function describe(list, lines) {
  list.replaceChildren(...Object.entries(lines).flatMap(([name, value]) => [
    made("dt", name),
    ...(Array.isArray(value) ? entries("dd", value) : [made("dd", value)]),
  ]));
}

const entries = (tag, values) => values.map(value => made(tag, value, { class: "entry" }));

export function isPlain(text) {
  return text.replace(/[\t\r\n]/g, "").search(UNSEEN) < 0;
}

export function made(tag, content, attributes = {}) {
  const element = document.createElement(tag);
  if (content !== undefined && content !== null) {
    element.textContent = shown(content);
  }
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  return element;
}

export function head(names) {
  const line = document.createElement("tr");
  line.append(...names.map(name => made("th", name)));
  return line;
}

/** Each cell carries its column name, for the list layout on narrow screens. */
export function row(names, cells) {
  const line = document.createElement("tr");
  line.append(...cells.map((value, place) => {
    const cell = made("td", Array.isArray(value) ? null : value ?? "–", { "data-label": names[place] });
    cell.append(...(Array.isArray(value) ? entries("div", value) : []));
    return cell;
  }));
  return line;
}

export const time = millis => new Date(millis).toLocaleString();

/** Shows a confirmation dialog, and resolves to whether the user confirmed. */
export function ask(question, agree, content) {
  const dialog = $("question");
  $("asked").textContent = shown(question);
  $("agree").textContent = agree;
  $("shown").hidden = content === undefined;
  $("shown").textContent = shownInLines(content ?? "");
  dialog.returnValue = "no";
  dialog.showModal();
  return new Promise(resolve =>
    dialog.addEventListener("close", () => resolve(dialog.returnValue === "yes"), { once: true }));
}

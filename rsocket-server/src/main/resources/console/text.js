// What others have written is only ever set as text, with signs that would change the order or the look of what stands beside it
// spelled out.

const UNSEEN = /[\u0000-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;
const DEPTH_MAX = 40;

export const $ = id => document.getElementById(id);

export function shown(text) {
  return String(text).replace(UNSEEN, sign => "\\u" + sign.charCodeAt(0).toString(16).padStart(4, "0"));
}

/** Likewise, but line ends and tabs stay what they are. */
export const shownInLines = text => text.split(/(\r?\n|\t)/).map((part, place) => (place % 2 ? part : shown(part))).join("");

/** JSON with a line for each member. Numbers and names stay as they were written, which they would not if it were parsed. */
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

export function describe(list, lines) {
  list.replaceChildren(...Object.entries(lines).flatMap(([name, value]) => [
    made("dt", name),
    ...String(value).split("\n").map(each => made("dd", each)),
  ]));
}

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

/** Each cell knows the name of its column, for where there is no room for columns. */
export function row(names, cells) {
  const line = document.createElement("tr");
  line.append(...cells.map((cell, place) => made("td", cell ?? "–", { "data-label": names[place] })));
  return line;
}

export const time = millis => new Date(millis).toLocaleString();

/** Resolves to whether the question was agreed to. */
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

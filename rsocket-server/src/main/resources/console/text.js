// What others have written is only ever set as text, with signs that would change the order or the look of what stands beside it
// spelled out.

const UNSEEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const DEPTH_MAX = 40;

export const $ = id => document.getElementById(id);

export function shown(text) {
  const escaped = unit => "\\u" + unit.charCodeAt(0).toString(16).padStart(4, "0");
  return String(text).replace(UNSEEN, sign => sign.split("").map(escaped).join(""));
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

/** A value that is an array becomes one entry per element. Nothing in a text can begin another entry. */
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

/** Each cell knows the name of its column, for where there is no room for columns. */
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

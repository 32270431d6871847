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
  update(list, Object.entries(lines).flatMap(([name, value]) => [
    made("dt", name),
    ...(Array.isArray(value) ? entries("dd", value) : [made("dd", value)]),
  ]));
}

export const entries = (tag, values) => values.map(value => made(tag, value, { class: "entry" }));

export function isPlain(text) {
  return text.replace(/[\t\r\n]/g, "").search(UNSEEN) < 0;
}

/** Creates an element. The content is a text, an element, or an array of these. */
export function made(tag, content, attributes = {}) {
  const element = document.createElement(tag);
  element.append(...[content ?? []].flat().map(part => (part instanceof Node ? part : shown(part))));
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  return element;
}

/** The label must identify the action's target, because update() keeps a button that looks the same. */
export function button(text, label, action) {
  const element = made("button", text, { type: "button", "aria-label": shown(label) });
  element.addEventListener("click", action);
  return element;
}

/** Replaces only the children that differ, so that polling keeps the focus and the selected text. */
export function update(parent, children) {
  [...parent.children].slice(children.length).forEach(extra => extra.remove());
  children.forEach((child, index) => {
    const old = parent.children[index];
    if (!old) {
      parent.append(child);
    } else if (child.tagName === "TR" && old.className === child.className) {
      update(old, [...child.children]);
    } else if (!old.isEqualNode(child)) {
      old.replaceWith(child);
    }
  });
}

/** Returns an event listener that runs the action, and shows its failure in the element with that id. */
export const reporting = (id, action) => async event => {
  event?.preventDefault();
  $(id).textContent = "";
  try {
    await action();
  } catch (failed) {
    $(id).textContent = shown(failed.message);
  }
};

/** Shows a confirmation dialog with a text or a form field, and resolves to whether the user confirmed. */
export function ask(question, agree, content) {
  const dialog = $("question");
  const isText = typeof content === "string";
  $("asked").textContent = shown(question);
  $("agree").textContent = agree;
  $("shown").hidden = !isText;
  $("shown").textContent = isText ? shownInLines(content) : "";
  $("field").replaceChildren(content instanceof Node ? content : "");
  $("cancel").onclick = () => dialog.close("no");
  dialog.returnValue = "no";
  dialog.showModal();
  return new Promise(resolve =>
    dialog.addEventListener("close", () => resolve(dialog.returnValue === "yes"), { once: true }));
}

/** Asks for one line of text, and resolves to null if the user cancels. */
export async function askFor(question, agree, attributes) {
  const field = made("input", null, { required: "", autofocus: "", "aria-labelledby": "asked", ...attributes });
  const agreed = await ask(question, agree, field);
  field.remove();
  return agreed ? field.value : null;
}

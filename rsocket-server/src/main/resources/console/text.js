// Untrusted strings are only ever inserted as text. Control and format characters are escaped, because they could
// reorder or disguise the surrounding text.

const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const DEPTH_MAX = 40;

export const $ = id => document.getElementById(id);

export function escapeInvisible(text) {
  const escaped = unit => "\\u" + unit.charCodeAt(0).toString(16).padStart(4, "0");
  return String(text).replace(INVISIBLE, character => character.split("").map(escaped).join(""));
}

/** Like escapeInvisible(), but keeps line breaks and tabs. */
export const escapeInvisibleInLines = text =>
  text.split(/(\r?\n|\t)/).map((part, index) => (index % 2 ? part : escapeInvisible(part))).join("");

/** Pretty-prints JSON without parsing it, so that numbers and keys stay exactly as written. */
export function formatJson(json) {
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

/**
 * Fills a <dl> element. Each item of an array value gets its own <dd>, so that an untrusted string cannot pose as two
 * items.
 */
export function describe(list, lines) {
  update(list, Object.entries(lines).flatMap(([name, value]) => [
    createElement("dt", name),
    ...(Array.isArray(value) ? entries("dd", value) : [createElement("dd", value)]),
  ]));
}

export const entries = (tag, values) => values.map(value => createElement(tag, value, { class: "entry" }));

export function isPlain(text) {
  return text.replace(/[\t\r\n]/g, "").search(INVISIBLE) < 0;
}

/** Creates an element. The content is a text, an element, or an array of these. */
export function createElement(tag, content, attributes = {}) {
  const element = document.createElement(tag);
  element.append(...[content ?? []].flat().map(part => (part instanceof Node ? part : escapeInvisible(part))));
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  return element;
}

/**
 * Creates a button. The label must name what the button acts on, such as a path. Otherwise, update() could mistake an
 * old button for this one and keep it, although the old button acts on something else.
 */
export function button(text, label, action) {
  const element = createElement("button", text, { type: "button", "aria-label": escapeInvisible(label) });
  element.addEventListener("click", action);
  return element;
}

/** Creates one of the icons that console.html defines. */
export function icon(name) {
  const [svg, use] = ["svg", "use"].map(tag => document.createElementNS("http://www.w3.org/2000/svg", tag));
  use.setAttribute("href", "#icon-" + name);
  svg.setAttribute("class", "icon");
  svg.setAttribute("aria-hidden", true);
  svg.append(use);
  return svg;
}

/** `level` selects the colour: good, info, warning or bad. */
export const badge = (text, level) => createElement("span", text, { class: "badge", ...level && { "data-level": level } });

export const emptyState = (iconName, text) => createElement("div", [icon(iconName), createElement("p", text)], { class: "empty" });

/** Like button(), for an action that deletes something. */
export const dangerButton = (text, label, action) => Object.assign(button(text, label, action), { className: "danger" });

/** Replaces only the children that differ, so that polling keeps the focus and the selected text. */
export function update(parent, children) {
  [...parent.children].slice(children.length).forEach(extra => extra.remove());
  children.forEach((child, index) => {
    const old = parent.children[index];
    if (!old) {
      parent.append(child);
    } else if (child.matches("tr, table, .wide, li.card") && old.cloneNode().isEqualNode(child.cloneNode())) {
      update(old, [...child.children]);
    } else if (!old.isEqualNode(child)) {
      old.replaceWith(child);
    }
  });
}

/** Puts a typed path in quotes, so that a stray space shows. */
export const quoted = path => `"${path}"`;

/**
 * Returns an event listener that runs the action unless it is still running, and shows any error message in the element
 * with the given id.
 */
export function reporting(id, action) {
  let isRunning = false;
  return async event => {
    event.preventDefault();
    if (isRunning) {
      return;
    }
    // The buttons of a row have no id, and are not marked as busy because update() would then replace them.
    const control = event.submitter ?? $(event.currentTarget.id) ?? {};
    isRunning = control.ariaBusy = true;
    $(id).textContent = "";
    try {
      await action();
    } catch (error) {
      $(id).textContent = escapeInvisible(error.message);
    } finally {
      isRunning = control.ariaBusy = false;
    }
  };
}

/** Sends a form's fields, and then clears the form unless the user has typed more in the meantime. */
export async function submitAndClear(form, send) {
  const fields = () => Object.fromEntries(new FormData(form));
  const sent = fields();
  await send(sent);
  if (JSON.stringify(fields()) === JSON.stringify(sent)) {
    form.reset();
  }
}

// The ACL editor. Saving succeeds only if the ACL's version has not changed since editing began.

import { chooseDialog } from "./dialog.js";
import { change, CHOICE_REQUIRED, CONFLICT, ifUnchanged } from "./peer.js";
import { $, button, createElement, escapeInvisible, reporting } from "./text.js";
import { counted } from "./units.js";

const PERMISSIONS = { c: "create", d: "delete", r: "read", w: "write", a: "admin" };

let base = null; // the znode whose ACL is in the form
let edited = false;
let edits = 0; // counts the edits, so that a save can tell whether more have followed

export const isEdited = () => edited;

export function start(reload) {
  $("acl").addEventListener("input", () => setEdited(true));
  $("acl").addEventListener("submit", reporting("acl-error", () => save().finally(() => {
    reload(); // the change stream does not report ACLs
  })));
  $("acl-undo").addEventListener("click", () => {
    discard();
    reload();
  });
  $("acl-add").addEventListener("click", () => {
    $("acl-entries").appendChild(entry(":r")).firstChild.focus();
    setEdited(true);
  });
}

export function discard() {
  base = null;
  setEdited(false);
}

export function show(znode) {
  $("acl-summary").replaceChildren(...znode.acl.map(text => createElement("span", text, { class: "badge" })));
  const isSame = base?.stat.czxid === znode.stat.czxid && base.stat.aversion === znode.stat.aversion;
  if (base?.path !== znode.path || !edited && !isSame) {
    base = znode;
    $("acl-entries").replaceChildren(...znode.acl.map(entry));
    $("acl-error").textContent = "";
    setEdited(false);
  } else if (!isSame && base.stat.czxid === znode.stat.czxid && valuesOf(znode.acl.map(entry)) === valuesOf($("acl-entries").children)) {
    base = znode; // the form was saved, although its response may have been lost
  }
}

const valuesOf = items => JSON.stringify([...items].map(item => [...item.querySelectorAll("[type=text], :checked")].map(field => field.value)));

function setEdited(value) {
  edited = value;
  edits++;
  $("acl-save").disabled = $("acl-undo").disabled = !value;
}

function entry(text) {
  const identity = text.slice(0, text.lastIndexOf(":"));
  const granted = text.slice(identity.length);
  const item = createElement("li", [
    createElement("input", null, {
      type: "text", value: escapeInvisible(identity), "data-original": identity,
      required: "", placeholder: "user:anna", "aria-label": "Identity",
    }),
    ...Object.entries(PERMISSIONS).map(([value, name]) =>
      createElement("label", [
        createElement("input", null, { type: "checkbox", value, ...granted.includes(value) && { checked: "" } }),
        name,
      ], { class: "check" })),
    button("×", "Remove this entry", () => {
      item.remove();
      setEdited(true);
    }),
  ]);
  return item;
}

/**
 * Converts a form row to the text of an ACL entry. The identity is quoted, because it may contain separators. If the
 * user did not edit the identity, its original text is used instead of the escaped text in the field.
 */
function textOf(item) {
  const field = item.firstChild;
  const identity = field.value === field.defaultValue ? field.dataset.original : field.value.trim();
  if (!identity.includes(":")) {
    throw new Error(`The identity ${identity} needs a scheme, such as user:anna, ip:10.0.0.0/8 or world:anyone.`);
  }
  return JSON.stringify(identity) + ":" + [...item.querySelectorAll(":checked")].map(box => box.value).join("");
}

async function save() {
  const entries = [...$("acl-entries").children].map(textOf);
  if (entries.length === 0) {
    throw new Error("An ACL must have at least one entry.");
  }
  const known = base;
  const sent = edits;
  const put = more => change("PUT", "acl", { ...ifUnchanged(known), version: known.stat.aversion, ...more }, entries.join("\n"));
  const saved = await put().catch(error => (error.status === CHOICE_REQUIRED ? saveAsChosen(put, error) : Promise.reject(error))).catch(error => {
    throw error.status === CONFLICT ? new Error("The ACL has changed meanwhile. Click Discard to load the current ACL.") : error;
  });
  if (saved === null) {
    return;
  }
  const { stat } = saved;
  if (base === known) {
    base = { ...known, stat }; // later edits stay in the form, and build on the saved ACL
  }
  await saveDescendants(put, saved);
  if (base?.path === known.path && edits === sent) {
    discard();
  }
}

/** Asks whether the descendants change too. Resolves to null if the user cancels. */
async function saveAsChosen(put, { message }) {
  const recursive = await chooseDialog(message.slice(0, message.lastIndexOf(";")) + ". Where should the new ACL apply?", "Save ACL", [
    ["1", "To this znode and everything below it"],
    ["0", "To this znode alone"],
  ]);
  return recursive === null ? null : put({ recursive });
}

/** Continues a recursive save, one batch per request. */
async function saveDescendants(put, { path, changed, next }) {
  try {
    while (next) {
      $("progress").textContent = escapeInvisible(`Setting the ACL below ${path}: ${counted(changed, "znode")} …`);
      const batch = await put({ recursive: 1, after: next });
      changed += batch.changed;
      next = batch.next;
    }
  } catch (error) {
    throw new Error(`Some znodes below ${path} still have their old ACL; save again. ${error.message}`, { cause: error });
  } finally {
    $("progress").textContent = "";
  }
}

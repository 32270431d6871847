// The dialog that creates a child of a znode.

import { Editor } from "./editor.js";
import { change, get } from "./peer.js";
import { childOf, openZnode } from "./route.js";
import { $, escapeInvisible, reporting } from "./text.js";

const editor = new Editor("child-value", "Value of the new child", 6);

let parent = null; // the path in the dialog's title

export function start() {
  $("create").addEventListener("submit", reporting("create-error", create));
  $("create-cancel").addEventListener("click", discard);
}

/** Escape closes the dialog but keeps its draft, because Escape is also the key that leaves the editor. */
export const hasDraft = () => editor.text !== "";

export function open(path) {
  parent = path;
  $("create-parent").textContent = escapeInvisible(path);
  $("create-error").textContent = $("create-note").textContent = "";
  $("create-dialog").showModal();
}

function discard() {
  $("create").reset();
  editor.show("", "");
  $("create-dialog").close();
}

async function create() {
  const name = $("child").value;
  const { text } = editor;
  const path = childOf(parent, name);
  const parents = name.includes("/") ? 1 : 0;
  if (parents) {
    await get("acl", { path: parent }); // only the parents that the user has typed may be created
  }
  await change("POST", "znode", { path, parents }, text);
  if ($("child").value === name && editor.text === text) {
    discard();
    openZnode(path);
  } else {
    $("create-note").textContent = escapeInvisible(`Created ${path}, without what you have typed since.`);
  }
}

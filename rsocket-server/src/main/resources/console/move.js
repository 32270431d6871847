// Moves or renames a znode with its subtree, and offers to move it back.

import { promptDialog } from "./dialog.js";
import { change } from "./peer.js";
import { openZnode } from "./route.js";
import * as undo from "./undo.js";
import { counted } from "./units.js";

/** Resolves to the new path, or to null if the user cancels. The `warning` is appended to the question. */
export async function move(path, warning) {
  const question = `Move ${path} and everything below it to this path? Clients see a delete and a create.${warning}`;
  const to = await promptDialog(question, "Move", { "value": path, "class": "path", "spellcheck": false });
  if (to !== null) {
    await send(path, to);
  }
  return to;
}

async function send(path, to) {
  const { znodes } = await change("POST", "move", { path, to });
  undo.offer(`Moved ${path} to ${to} (${counted(znodes, "znode")}).`, "Move back", () => send(to, path).then(() => openZnode(path)));
}

// Deletes a znode with its subtree, after the user has confirmed the number of znodes, and offers to undo that.

import { confirmDialog } from "./dialog.js";
import { change, get, ifUnchanged } from "./peer.js";
import { $, escapeInvisible } from "./text.js";
import * as undo from "./undo.js";
import { counted, number } from "./units.js";

/** Resolves to whether the znode was deleted. The `warning` is appended to the question. */
export async function remove(znode, warning) {
  const batches = []; // the peer's reply to each delete request
  let undoable = false;
  try {
    const forecast = znode.type !== "ephemeral" && await get("past", { path: znode.path, forecast: 1 }).catch(() => false);
    undoable = forecast && !forecast.obstacle;
    const below = await descendants(znode.path);
    const subtree = below === 0 ? "" : ` and the ${counted(below, "znode")} below it`;
    const label = below === 0 ? "Delete" : `Delete ${number(below + 1)} znodes`;
    const question = undoable
      ? `Delete ${znode.path}${subtree}? You can undo this${below === 0 ? "" : ", except for ephemeral znodes"}.`
      : `Permanently delete ${znode.path}${subtree}?${forecast ? ` It may be impossible to undo: ${forecast.obstacle}.` : ""}`;
    if (!await confirmDialog(question + warning, label)) {
      return false;
    }
    if (below === 0) {
      batches.push(await change("DELETE", "znode", ifUnchanged(znode)));
    } else {
      await removeSubtree(znode, below + 1, batches);
    }
    return true;
  } finally {
    $("progress").textContent = "";
    if (undoable && batches.length > 0) {
      offerUndo(znode.path, batches);
    }
  }
}

/** The undo goes back to before the first batch, and is also offered for a delete that stopped halfway. */
function offerUndo(path, batches) {
  const total = batches.reduce((sum, { deleted = 1 }) => sum + deleted, 0);
  const message = `Deleted ${batches.at(-1).more ? "a part of " : ""}${path} (${counted(total, "znode")}).`;
  undo.offer(message, "Undo", () => undo.undelete(path, batches[0].zxid, batches.at(-1).zxid, total));
}

async function descendants(path) {
  $("progress").textContent = "Counting …";
  let total = 0;
  for (let after = path; after !== null;) {
    const { count, next } = await get("count", { path, after });
    total += count;
    after = next;
  }
  $("progress").textContent = "";
  return total;
}

/**
 * Deletes a subtree in batches, one per request. Clients may keep creating znodes, so the loop stops once it has
 * deleted as many znodes as the user confirmed.
 */
async function removeSubtree(znode, confirmed, batches) {
  let total = 0;
  const stopped = why => new Error(total === 0 ? why : `Stopped after deleting ${counted(total, "znode")}: ${why}`);
  while (total < confirmed) {
    $("progress").textContent = escapeInvisible(`Deleting ${znode.path}: ${number(total)} of ${number(confirmed)} …`);
    const batch = await change("DELETE", "znode", { ...ifUnchanged(znode), recursive: 1 })
      .catch(error => Promise.reject(stopped(error.message)));
    batches.push(batch);
    total += batch.deleted;
    if (!batch.more) {
      return;
    }
  }
  throw stopped("clients created more znodes after the subtree was counted.");
}

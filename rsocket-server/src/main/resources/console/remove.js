// Deletes a znode with its subtree, after the user has confirmed the number of znodes.

import { change, get, ifUnchanged } from "./peer.js";
import { $, confirmDialog, escapeInvisible } from "./text.js";
import { counted, number } from "./units.js";

/** Resolves to whether the znode was deleted. */
export async function remove(znode) {
  $("remove").disabled = true;
  try {
    const below = await descendants(znode.path);
    const subtree = below === 0 ? "" : ` and the ${counted(below, "znode")} below it`;
    const label = below === 0 ? "Delete" : `Delete ${number(below + 1)} znodes`;
    if (!await confirmDialog(`Permanently delete ${znode.path}${subtree}?`, label)) {
      return false;
    }
    await (below === 0 ? change("DELETE", "znode", ifUnchanged(znode)) : removeSubtree(znode, below + 1));
    return true;
  } finally {
    $("remove").disabled = false;
    $("progress").textContent = "";
  }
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
async function removeSubtree(znode, confirmed) {
  let total = 0;
  const stopped = why => new Error(total === 0 ? why : `Stopped after deleting ${counted(total, "znode")}: ${why}`);
  while (total < confirmed) {
    $("progress").textContent = escapeInvisible(`Deleting ${znode.path}: ${number(total)} of ${number(confirmed)} …`);
    const { deleted, more } = await change("DELETE", "znode", { ...ifUnchanged(znode), recursive: 1 })
      .catch(error => Promise.reject(stopped(error.message)));
    total += deleted;
    if (!more) {
      return;
    }
  }
  throw stopped("clients created more znodes after the subtree was counted.");
}

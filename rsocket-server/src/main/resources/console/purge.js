// The dialog that erases the past of a subtree. It starts empty, and purges only the path that the user has typed, once
// it shows what that erases.

import { change, get, NOT_FOUND } from "./peer.js";
import { checkForPurge } from "./purged.js";
import { $, createElement, escapeInvisible, quoted, reporting } from "./text.js";
import * as undo from "./undo.js";
import { counted, time } from "./units.js";

const TYPING_PAUSE_MILLIS = 300;

let timer = null;
let described = null; // the typed path if the dialog shows its effects, otherwise null

export function start() {
  $("purge").addEventListener("click", () => {
    $("purge-form").reset();
    onInput();
    $("purge-dialog").showModal();
  });
  $("purge-cancel").addEventListener("click", () => $("purge-dialog").close());
  $("purge-path").addEventListener("input", onInput);
  $("purge-form").addEventListener("submit", reporting("purge-error", purge));
}

function onInput() {
  const path = $("purge-path").value;
  described = null;
  clearTimeout(timer);
  $("purge-confirm").disabled = true;
  $("purge-confirm").textContent = "Purge";
  $("purge-error").textContent = "";
  $("purge-effects").replaceChildren(path && createElement("p", "Checking …", { class: "loading" }));
  timer = path && setTimeout(describe, TYPING_PAUSE_MILLIS, path);
}

async function describe(path) {
  const [elements, failure] = await effects(path).then(found => [found, ""], error => [[], error.message]);
  if ($("purge-path").value === path) {
    described = failure ? null : path;
    $("purge-effects").replaceChildren(...elements);
    $("purge-error").textContent = escapeInvisible(failure);
    $("purge-confirm").disabled = described === null;
    $("purge-confirm").textContent = described === "/" ? "Purge the whole ensemble" : "Purge";
  }
}

async function effects(path) {
  const [{ reach }, stat] = await Promise.all([
    get("past", { path }),
    get("acl", { path }).then(reply => reply.stat, error => (error.status === NOT_FOUND ? null : Promise.reject(error))),
  ]);
  const name = () => createElement("strong", quoted(path), { class: "path" });
  const erased = path === "/"
    ? [createElement("strong", "This erases the past of the whole ensemble"), `, back to ${time(reach.timeMillis)}. Nothing before now can be undone any more.`]
    : ["This erases every earlier value and deleted znode at and below ", name(), `, back to ${time(reach.timeMillis)}.`];
  const present = stat
    ? `The znode exists${stat.numChildren > 0 ? `, with ${counted(stat.numChildren, "child", "children")}` : ""}. Current values stay, so replace a leaked secret first.`
    : "No znode has this path now. Unless it was deleted, check the spelling.";
  return [
    createElement("p", erased, { "class": "notice", "data-level": "bad" }),
    createElement("ul", [
      present,
      path !== "/" && "Its ancestors can be reverted to an earlier point only in part, so finish any revert first. Other subtrees keep their past.",
      "The change log is emptied: the History of every znode starts anew, and watches that lag behind are reset.",
      "Existing backups are not changed.",
    ].filter(Boolean).map(line => createElement("li", line))),
  ];
}

async function purge() {
  const path = described;
  if (path !== $("purge-path").value) {
    throw new Error("Type the path to purge.");
  }
  $("purge-confirm").disabled = $("purge-path").readOnly = true;
  try {
    const { warning } = await change("DELETE", "past", { path });
    await checkForPurge();
    $("purge-dialog").close();
    undo.offer(warning
      ? `Warning: the secret may still be kept. ${quoted(path)} does not exist and has no past, so check its spelling. Only the past of that exact path was purged.`
      : `Purged the past of ${quoted(path)}.`);
  } catch (error) {
    $("purge-dialog").showModal(); // the user may have closed it during the request
    throw error;
  } finally {
    $("purge-confirm").disabled = $("purge-path").readOnly = false;
  }
}

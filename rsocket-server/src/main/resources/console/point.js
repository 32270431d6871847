// The dialog that opens a review for any point in time, where the timeline has no row for it.

import { get } from "./peer.js";
import { absolute, open, openPast } from "./route.js";
import * as story from "./story.js";
import { $, reporting } from "./text.js";
import { typedPath } from "./timeline.js";

export function start() {
  $("choose-point").addEventListener("click", () => {
    $("point-path").value = typedPath();
    $("point-error").textContent = "";
    $("point-dialog").showModal();
  });
  $("point-cancel").addEventListener("click", () => $("point-dialog").close());
  const on = (element, type, choose) => element.addEventListener(type, reporting("point-error", async () => {
    await choose(absolute($("point-path").value));
    $("point-dialog").close();
  }));
  // An age is counted back from the peer's clock, because the browser's may be wrong.
  document.querySelectorAll("[data-ago]").forEach(choice => on(choice, "click", async path =>
    openAt(path, (await get("past", { path })).now - Number(choice.dataset.ago))));
  on($("earliest"), "click", async path => {
    const { zxid, timeMillis } = (await get("past", { path })).reach;
    open(story.locationOf(path, zxid, { timeMillis, cause: "the earliest state that is kept" }));
  });
  on($("past-time-form"), "submit", path => openAt(path, $("past-time").value));
  on($("past-zxid-form"), "submit", path => openPast(path, $("past-zxid").value));
}

const openAt = (path, time) => openPast(path, new Date(time).toISOString());

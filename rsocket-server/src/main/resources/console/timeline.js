// Lists the deletions and changes of a subtree, each with a button that previews its revert.

import { get } from "./peer.js";
import { openPast } from "./route.js";
import { $, button, createElement } from "./text.js";
import { counted, number, time } from "./units.js";

let latest = null; // the request whose reply is to be shown

export async function show(path, open) {
  const request = latest = get("past", { path, timeline: 1 });
  $("past-timeline").open = open;
  $("events").replaceChildren(hint("Loading …"));
  const rows = await request.then(({ items }) => items.map(event => row(path, event)), error => [hint(error.message)]);
  if (latest === request) {
    $("events").replaceChildren(...rows.length > 0 ? rows : [hint("No deletion or change is kept.")]);
  }
}

/** Warns of the znodes that were deleted before this deletion of the shown timeline, and are still missing. */
export async function warningsAbout(deletion) {
  const items = await latest.then(reply => reply.items, () => []);
  const chosen = items.findIndex(event => event.deletion === deletion);
  if (items[chosen]?.extended) {
    return ["this deletion may have begun earlier, and only its last part is restored; the timeline also offers the earlier deletes"];
  }
  const missing = chosen < 0 ? 0 : items.slice(chosen + 1).reduce((sum, event) => sum + event.missing, 0);
  return missing === 0 ? [] : [`this leaves out ${counted(missing, "znode")} deleted earlier, which the timeline also offers`];
}

const hint = text => createElement("li", text, { class: "hint" });

function row(path, { deletion, extended, before, timeMillis, count, missing, truncated }) {
  const what = deletion
    ? `${counted(count, "znode")} deleted${missing < count ? `, ${number(missing)} still missing` : ""}`
    : counted(count, "change");
  const text = `${time(timeMillis)}, ${truncated ? "at least " : ""}${what}${extended ? "; this may have begun earlier" : ""}`;
  const choice = (action, at) => [" ", button(`${action} …`, `${action}: ${text}`, () => openPast(path, at))];
  const choices = extended
    ? [...choice("Undelete with the earlier deletes", extended), ...choice("Undelete only these", deletion)]
    : choice(deletion ? "Undelete" : "Revert to before this", deletion ?? before);
  return createElement("li", [text, ...choices]);
}

// Puts the points of the past into words. The URL of a review has only zxids, but its title should have a time and a cause.

import { get } from "./peer.js";
import { pastLocationOf } from "./route.js";
import { counted, time } from "./units.js";

const STORIES_MAX = 1000;

const known = new Map(); // by the location of their review

/** Says what happened in a row of the timeline, and who did it. */
export const summary = ({ deletion, count, truncated, by }) =>
  `${truncated ? "at least " : ""}${deletion ? counted(count, "znode") + " deleted" : counted(count, "change")}${by ? " by " + by : ""}`;

export const ofEvent = event => ({ timeMillis: event.timeMillis, cause: summary(event) });

/** Returns the location of a review, and remembers the time and the cause of the change that it undoes. */
export function locationOf(path, at, story) {
  const location = pastLocationOf(path, { at });
  known.delete(location);
  known.set(location, story);
  if (known.size > STORIES_MAX) {
    known.delete(known.keys().next().value);
  }
  return location;
}

/**
 * Resolves to the `title` and the `cause` of a review, and to `warnings` about earlier deletes that it leaves out. `at` is a
 * time, a zxid, or the zxids of a deletion.
 */
export async function describe(path, at, isDeletion) {
  if (/^\d{4}-/.test(at) && Date.parse(at) >= 0) {
    return { title: `${path} to ${time(Date.parse(at))}`, cause: "", warnings: [] };
  }
  let story = known.get(pastLocationOf(path, { at }));
  const events = story && !isDeletion ? [] : await get("past", { path, timeline: 1 }).then(({ items }) => items, () => []);
  const index = events.findIndex(event => [event.before, event.deletion, event.extended].includes(at));
  story ??= index >= 0 && ofEvent(events[index]);
  if (!story) {
    return { title: isDeletion ? path : `${path} to an earlier state`, cause: `${isDeletion ? "The deletion" : "As it was at"} ${at}`, warnings: [] };
  }
  return {
    title: isDeletion ? path : `${path} to before ${time(story.timeMillis)}`,
    cause: `${time(story.timeMillis)}: ${story.cause}${events[index]?.extended === at ? ", and the deletes before them" : ""}`,
    warnings: events[index]?.deletion === at ? earlierDeletes(events.slice(index)) : [],
  };
}

function earlierDeletes([chosen, ...earlier]) {
  const missing = earlier.reduce((sum, event) => sum + event.missing, 0);
  return [
    chosen.extended && "this deletion may have begun earlier, and only its last part is restored; the timeline also offers the earlier deletes",
    missing > 0 && `this leaves out ${counted(missing, "znode")} deleted earlier, which the timeline also offers`,
  ].filter(Boolean);
}

// The type and the stat of the selected znode.

import { $, describe } from "./text.js";
import { duration, number, time } from "./units.js";

const LIFETIMES = {
  persistent: () => "until it is deleted",
  ephemeral: ({ stat }) => `until session ${stat.ephemeralOwner} ends`,
  container: () => "until its last child is deleted",
  ttl: ({ stat, ttlMillis }) => `until ${time(stat.mtime + ttlMillis)}, unless it is written again or has children`,
};

export function show(znode) {
  const { stat, type, ttlMillis } = znode;
  $("type").textContent = type === "ttl" ? "TTL " + duration(ttlMillis) : type;
  $("modified").textContent = "changed " + time(stat.mtime);
  describe($("stat"), {
    "Lifetime": LIFETIMES[type](znode),
    "Created": `${time(stat.ctime)}, at zxid ${stat.czxid}`,
    "Changed": `${time(stat.mtime)}, at zxid ${stat.mzxid}`,
    "Versions": `data ${stat.version}, children ${stat.cversion}, ACL ${stat.aversion}`,
    "Children": number(stat.numChildren),
  });
}

// The tree view. When a znode is created or deleted, its parent's children are reloaded after a short delay, so that a
// burst of changes costs only one request.

import { get, list, NOT_FOUND } from "./peer.js";
import { childOf, openZnode, parentOf } from "./route.js";
import { $, button, createElement, icon } from "./text.js";
import { counted, number } from "./units.js";

const PAGE = 100;
const RELOAD_DELAY_MILLIS = 300;

const branches = new Map(); // the displayed znodes, by path
const stale = new Set();
let timer = null;
let chosen = null;

export function start() {
  $("tree").replaceChildren(add("/", "/").item);
  $("tree").addEventListener("keydown", move);
  open(branches.get("/"));
}

export function reload() {
  branches.forEach(branch => branch.open && renew(branch));
}

export function changed(path, type) {
  const parent = branches.get(parentOf(path));
  // A stream that has fallen behind reports only a znode's last change, which can hide its creation.
  const missing = parent?.open && parent.complete && !branches.has(path);
  if (parent && (type === "CREATED" || type === "DELETED" || missing)) {
    // A collapsed parent shows only its child count, which comes from the grandparent's listing.
    renew(parent.open ? parent : branches.get(parentOf(parent.path)));
  }
}

/** Highlights the selected znode, and opens its ancestors. */
export async function reveal(path) {
  chosen = path;
  branches.forEach((branch, its) => branch.name.setAttribute("aria-current", its === path));
  let branch = branches.get("/");
  for (const name of path.split("/").filter(Boolean)) {
    const child = childOf(branch.path, name);
    if (!branches.has(child)) {
      await open(branch);
    }
    branch = branches.get(child);
    if (!branch || chosen !== path) {
      return;
    }
  }
  branch.name.scrollIntoView({ block: "nearest" });
}

function add(path, name) {
  const branch = {
    path,
    toggle: createElement("button", icon("chevron"), { type: "button", "aria-expanded": "false", "aria-label": "Children", tabindex: "-1" }),
    name: createElement("button", name, { type: "button", "aria-current": path === chosen }),
    count: createElement("span", null, { class: "count", title: "Children" }),
    filter: createElement("input", null, { type: "search", placeholder: "Filter children", "aria-label": "Filter children" }),
    summary: createElement("span", null, { class: "hint", role: "status" }),
    children: createElement("ul"),
    open: false,
    wanted: PAGE,
  };
  branch.tools = createElement("div", [branch.filter, branch.summary], { class: "tools", hidden: "" });
  branch.item = createElement("li", [branch.toggle, branch.name, branch.count, branch.tools, branch.children], { "data-path": path });
  branch.toggle.addEventListener("click", () => (branch.open ? close(branch) : open(branch)));
  branch.name.addEventListener("click", () => openZnode(path));
  branch.filter.addEventListener("input", () => {
    branch.wanted = PAGE;
    renew(branch);
  });
  branches.set(path, branch);
  return branch;
}

function open(branch) {
  branch.open = true;
  branch.toggle.setAttribute("aria-expanded", "true");
  return read(branch);
}

function close(branch) {
  branch.open = false;
  branch.tools.hidden = true;
  branch.toggle.setAttribute("aria-expanded", "false");
  forgetBelow(branch.path);
  branch.children.replaceChildren();
}

function forgetBelow(path) {
  const top = path === "/" ? "/" : path + "/";
  [...branches.keys()].filter(each => each !== path && each.startsWith(top)).forEach(each => branches.delete(each));
}

function renew(branch) {
  stale.add(branch.path);
  timer ??= setTimeout(async () => {
    const paths = [...stale];
    stale.clear();
    for (const path of paths) {
      const now = branches.get(path);
      if (now && now.open) {
        await read(now);
      }
    }
    timer = null;
    if (stale.size > 0) {
      renew(branches.get([...stale][0]) ?? branches.get("/"));
    }
  }, RELOAD_DELAY_MILLIS);
}

async function read(branch) {
  const { path } = branch;
  const filter = branch.filter.value;
  try {
    const listing = await (filter ? list("children", { path, filter }, branch.wanted) : list("znodes", { path }, branch.wanted));
    if (listing.more && !filter) {
      await addChosen(path, listing.items);
    }
    if (branch.open && branches.get(path) === branch && branch.filter.value === filter) {
      showCounts(branch, listing);
      show(branch, listing);
    }
  } catch (error) {
    if (error.status !== NOT_FOUND) { // a deleted znode is removed when its parent is reloaded
      branch.children.replaceChildren(createElement("li", error.message, { class: "error" }));
    }
  }
}

/**
 * Keeps the selected znode visible when `items` lists only some of the parent's children. If the selected znode or its
 * ancestor is among the omitted children, this function inserts that child at the front.
 */
async function addChosen(parent, items) {
  const prefix = childOf(parent, "");
  const name = chosen?.startsWith(prefix) && chosen.slice(prefix.length).split("/")[0];
  if (name && !items.some(item => item.name === name)) {
    await get("znodes", { path: prefix + name, limit: 1 })
      .then(({ stat }) => items.unshift({ name, stat }), () => {}); // the editor shows the error
  }
}

function showStat(branch, { numChildren, ephemeralOwner }) {
  branch.toggle.hidden = numChildren === 0 && !branch.open;
  branch.count.textContent = numChildren === 0 ? "" : number(numChildren);
  branch.name.title = ephemeralOwner ? "ephemeral" : "";
}

function showCounts(branch, { stat, items, matches, complete, more }) {
  const total = counted(stat.numChildren, "child", "children");
  showStat(branch, stat);
  branch.tools.hidden = stat.numChildren <= PAGE && !branch.filter.value;
  branch.summary.textContent = matches === undefined
    ? `Showing ${number(items.length)} of ${total}`
    : `${complete || !more ? "" : "At least "}${counted(Math.max(matches, items.length), "match", "matches")} among ${total}`;
}

function show(branch, { items, more }) {
  branch.complete = !more && !branch.filter.value;
  const paths = new Set(items.map(item => childOf(branch.path, item.name)));
  [...branches.keys()]
    .filter(path => path !== "/" && parentOf(path) === branch.path && !paths.has(path))
    .forEach(path => {
      forgetBelow(path);
      branches.delete(path);
    });
  const focused = document.activeElement;
  branch.children.replaceChildren(...items.map(item => {
    const path = childOf(branch.path, item.name);
    const child = branches.get(path) ?? add(path, item.name);
    showStat(child, item.stat);
    return child.item;
  }));
  if (more) {
    branch.children.append(createElement("li", button("More …", "More children", () => {
      branch.wanted += PAGE;
      read(branch);
    })));
  }
  if (focused && focused.isConnected) {
    focused.focus({ preventScroll: true });
  }
}

/** Handles navigation with the arrow keys. */
function move(event) {
  const branch = [...branches.values()].find(each => each.name === event.target);
  if (!branch || !["ArrowUp", "ArrowDown", "ArrowLeft", "ArrowRight"].includes(event.key)) {
    return;
  }
  event.preventDefault();
  const names = [...$("tree").querySelectorAll("button[type=button]:not([tabindex])")];
  const place = names.indexOf(event.target);
  if (event.key === "ArrowDown") {
    names[place + 1]?.focus();
  } else if (event.key === "ArrowUp") {
    names[place - 1]?.focus();
  } else if (event.key === "ArrowRight" && !branch.open && !branch.toggle.hidden) {
    open(branch);
  } else if (event.key === "ArrowLeft" && branch.open) {
    close(branch);
  } else if (event.key === "ArrowLeft") {
    branches.get(parentOf(branch.path))?.name.focus();
  }
}

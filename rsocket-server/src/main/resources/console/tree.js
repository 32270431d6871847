// The tree view. A change reloads its parent's listing after a short delay, so that a burst of changes costs only one
// request.

import { get } from "./peer.js";
import { $, made } from "./text.js";

const PAGE = 100;
const SOON_MILLIS = 300;

const branches = new Map(); // the displayed znodes, by path
const stale = new Set();
let timer = null;
let chosen = null;
let choose = () => {};

export function start(whenChosen) {
  choose = whenChosen;
  $("tree").replaceChildren(add("/", "/", true).item);
  $("tree").addEventListener("keydown", move);
  return open(branches.get("/"));
}

export function reload() {
  branches.forEach(branch => branch.open && renew(branch));
}

export function changed(path, type) {
  const parent = branches.get(parentOf(path));
  if (parent && parent.open) {
    renew(parent);
  } else if (parent && type === "CREATED") {
    parent.toggle.hidden = false;
  }
}

/** Highlights the selected znode. */
export function mark(path) {
  chosen = path;
  branches.forEach((branch, its) => branch.name.setAttribute("aria-current", its === path));
}

export const parentOf = path => path.slice(0, Math.max(1, path.lastIndexOf("/")));
export const childOf = (parent, name) => (parent === "/" ? "" : parent) + "/" + name;

function add(path, name, hasChildren) {
  const branch = {
    path,
    item: document.createElement("li"),
    toggle: made("button", "▸", { type: "button", "aria-expanded": "false", "aria-label": "Children", tabindex: "-1" }),
    name: made("button", name, { type: "button" }),
    children: document.createElement("ul"),
    open: false,
    wanted: PAGE,
  };
  branch.toggle.hidden = !hasChildren;
  branch.toggle.addEventListener("click", () => (branch.open ? close(branch) : open(branch)));
  branch.name.addEventListener("click", () => choose(path));
  branch.name.setAttribute("aria-current", path === chosen);
  branch.item.append(branch.toggle, branch.name, branch.children);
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
  }, SOON_MILLIS);
}

async function read(branch) {
  const items = [];
  let after = null;
  try {
    do {
      const page = await get("znodes", { path: branch.path, limit: PAGE, ...(after === null ? {} : { after }) });
      items.push(...page.items);
      after = page.next;
    } while (after !== null && items.length < branch.wanted);
  } catch (failed) {
    if (failed.status !== 404) { // a deleted znode is removed when its parent is reloaded
      branch.children.replaceChildren(made("li", failed.message, { class: "said" }));
    }
    return;
  }
  if (branch.open) {
    show(branch, items, after !== null);
  }
}

function show(branch, items, more) {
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
    const child = branches.get(path) ?? add(path, item.name, false);
    child.toggle.hidden = item.stat.numChildren === 0 && !child.open;
    child.name.title = item.stat.ephemeralOwner ? "ephemeral" : "";
    return child.item;
  }));
  if (more) {
    const rest = made("button", "More …", { type: "button" });
    rest.addEventListener("click", () => {
      branch.wanted += PAGE;
      read(branch);
    });
    const item = document.createElement("li");
    item.append(rest);
    branch.children.append(item);
  }
  if (focused && focused.isConnected) {
    focused.focus();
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

"use strict";

// Renders the state that the application sends. Every event carries the full state, so none depends on an earlier one.
// User input is only ever inserted as text, never as HTML.

const LOG_MAX = 50;
const RETRY_MILLIS = 2000;

const $ = id => document.getElementById(id);
const rows = new Map(); // the row of each entry, by path
let before = null;

connect();

function connect() {
  const events = new EventSource("events");
  events.onopen = () => link("live", "live");
  events.onmessage = event => show(JSON.parse(event.data));
  events.onerror = () => {
    link("broken", "application unreachable, retrying");
    if (events.readyState === EventSource.CLOSED) { // the browser does not retry after an HTTP error
      setTimeout(connect, RETRY_MILLIS);
    }
  };
}

function link(state, words) {
  $("link").dataset.state = state;
  text($("link"), words);
}

function show(state) {
  link(state.connected ? "live" : "broken", state.connected ? "live" : "no peer reachable, retrying");
  showApplied(state);
  showEntries(state);
  showList($("members"), state.members, member => ({ name: member.name, about: member.about, up: true }));
  showList($("peers"), state.peers, peer => ({
    name: "Peer " + peer.number,
    about: peer.role + ", " + peer.address,
    up: peer.up,
    action: peer.ours && (peer.up ? "Kill" : "Start"),
    act: () => changePeer(peer),
  }));
  if (before) {
    news(before, state).forEach(log);
  }
  before = state;
}

function showApplied(state) {
  text($("greeting"), state.applied ? state.applied.greeting : "nothing yet");
  const values = state.applied ? flat(state.applied).filter(([name]) => name !== "greeting") : [];
  $("values").replaceChildren(...values.map(([name, value]) => {
    const row = document.createElement("div");
    row.append(textElement("dt", name), textElement("dd", value));
    return row;
  }));
  $("failure").hidden = !state.failure;
  text($("reason"), state.failure || "");
}

/** Flattens an object to [["limits/requests", "100"], …]. */
function flat(value, prefix = "") {
  return Object.entries(value).flatMap(([name, field]) =>
    field !== null && typeof field === "object" ? flat(field, prefix + name + "/") : [[prefix + name, String(field)]]);
}

function showEntries(state) {
  const paths = new Set(state.entries.map(entry => entry.path));
  for (const [path, row] of rows) {
    if (!paths.has(path)) {
      row.element.remove();
      rows.delete(path);
    }
  }
  state.entries.forEach((entry, index) => {
    const row = rows.get(entry.path) || newRow(entry);
    if ($("entries").children[index] !== row.element) {
      $("entries").insertBefore(row.element, $("entries").children[index] || null);
    }
    row.show(entry);
  });
  $("more").hidden = state.more === 0;
  text($("more"), "and " + state.more + " more");
}

/** Creates the row of an editable entry. Unsaved input is kept until the user saves or undoes it. */
function newRow(first) {
  const element = $("entry").content.firstElementChild.cloneNode(true);
  const part = selector => element.querySelector(selector);
  const [form, input, save, undo, said] = ["form", "textarea", "[type=submit]", "[type=reset]", ".said"].map(part);
  let latest = first;
  let base = first; // the version that the user is editing
  const isEdited = () => input.value !== base.value;

  function showMessage(words, good) {
    text(said, words);
    said.toggleAttribute("data-good", good);
  }

  function loadEntry(entry) {
    base = entry;
    input.value = entry.value;
    buttons();
  }

  function buttons() {
    save.disabled = !isEdited();
    undo.hidden = !isEdited();
  }

  async function send() {
    if (!isEdited()) {
      return;
    }
    save.disabled = true;
    showMessage("Saving …", true);
    const query = new URLSearchParams({ path: base.path, version: base.version });
    const answer = await request("PUT", "settings?" + query, input.value);
    if (answer.good) {
      base = JSON.parse(answer.words);
      showMessage("Saved.", true);
      if (!isEdited() && latest.changed > base.changed) {
        loadEntry(latest);
      }
    } else if (latest.changed !== base.changed) {
      showMessage(answer.words + " Now it is “" + latest.value + "”. Save again to overwrite that value.", false);
      base = latest;
    } else {
      showMessage(answer.words, false);
    }
    buttons();
  }

  text(part("label"), first.path);
  part("label").htmlFor = input.id = "entry-" + first.path;
  form.onsubmit = event => { event.preventDefault(); send(); };
  form.onreset = event => { event.preventDefault(); showMessage("", true); loadEntry(latest); };
  input.oninput = () => { showMessage("", true); buttons(); };
  input.onkeydown = event => {
    if (event.key === "Enter" && !event.shiftKey) {
      event.preventDefault();
      form.requestSubmit();
    }
  };
  const row = {
    element,
    show(entry) {
      const isNew = entry.changed !== latest.changed;
      latest = entry;
      text(part(".version"), "version " + entry.version);
      input.readOnly = !entry.whole;
      if (!isEdited() && entry.changed >= base.changed) {
        loadEntry(entry);
      }
      if (isNew) {
        flash(element);
      }
    },
  };
  rows.set(first.path, row);
  loadEntry(first);
  return row;
}

function showList(list, items, view) {
  while (list.children.length > items.length) {
    list.lastElementChild.remove();
  }
  items.map(view).forEach((item, index) => {
    const row = list.children[index] || list.appendChild($("row").content.firstElementChild.cloneNode(true));
    const button = row.querySelector("button");
    row.classList.toggle("down", !item.up);
    text(row.querySelector(".name"), item.name);
    text(row.querySelector(".about"), item.about);
    button.hidden = !item.action;
    text(button, item.action || "");
    button.ariaLabel = item.action ? item.action + " " + item.name : null;
    button.onclick = item.act;
  });
}

async function changePeer(peer) {
  const answer = await request(peer.up ? "DELETE" : "PUT", "peers/" + peer.number);
  text($("peers-said"), answer.good ? "" : answer.words);
}

async function request(method, url, body) {
  try {
    const answer = await fetch(url, { method, body, headers: { "Content-Type": "text/plain;charset=UTF-8" } });
    return { good: answer.ok, words: await answer.text() };
  } catch (unreachable) {
    return { good: false, words: "The application is unreachable." };
  }
}

/** Describes the differences between two states. After a reconnect, these are the changes that the page missed. */
function news(old, now) {
  return [
    ...differences(old.entries, now.entries, entry => entry.path, entry => entry.changed,
      entry => entry.path + " is “" + entry.value + "”, version " + entry.version),
    ...differences(old.members, now.members, member => member.name, () => "", member => member.name + " has joined"),
    ...differences(old.peers, now.peers, peer => "peer " + peer.number, peer => peer.role,
      peer => "peer " + peer.number + " " + peer.role),
  ];
}

function differences(old, now, name, version, words) {
  const known = new Map(old.map(item => [name(item), version(item)]));
  const present = new Set(now.map(name));
  return [
    ...now.filter(item => known.get(name(item)) !== version(item)).map(words),
    ...old.filter(item => !present.has(name(item))).map(item => name(item) + " is gone"),
  ];
}

function log(words) {
  const line = document.createElement("li");
  line.append(textElement("time", new Date().toLocaleTimeString()), textElement("span", words));
  $("log").prepend(line);
  while ($("log").children.length > LOG_MAX) {
    $("log").lastElementChild.remove();
  }
}

function flash(element) {
  element.classList.remove("changed");
  void element.offsetWidth; // force a reflow, which restarts the animation
  element.classList.add("changed");
}

function textElement(tag, words) {
  const element = document.createElement(tag);
  text(element, words);
  return element;
}

function text(element, words) {
  if (element.textContent !== words) {
    element.textContent = words;
  }
}

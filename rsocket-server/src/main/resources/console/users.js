// The Users view. It lists the users, their tokens, and each user's connections, watches and requests on this peer.

import { confirmDialog, promptDialog } from "./dialog.js";
import { change, CONFLICT, list } from "./peer.js";
import { actions, fillTable, row } from "./table.js";
import { $, badge, button, createElement, dangerButton, reporting, submitAndClear } from "./text.js";
import { number } from "./units.js";

const USERS_MAX = 1000;
const CLIENTS_MAX = 10_000;
const COLUMNS = ["User", "Password", "Tokens", "Connections", "Watches", "Requests", ""];

let isFirst = false;
let tokensPending = 0;

/** Whether this page has, or is about to get, the only copy of a new token. */
export const holdsNewToken = () => tokensPending > 0 || !$("issued").hidden;

export function start() {
  $("add-user").addEventListener("submit", changing(add, "add-user-error"));
  $("hide-token").addEventListener("click", () => {
    $("issued").hidden = true;
    $("issued-tokens").replaceChildren();
  });
}

export async function refresh() {
  const [users, clients] = await Promise.all([list("users", {}, USERS_MAX), list("connections", {}, CLIENTS_MAX)]);
  const rows = users.items.map(user =>
    userRow(user, clients.items.filter(client => client.identities.includes("user:" + user.name))));
  isFirst = rows.length === 0;
  fillTable($("user-table"), COLUMNS, rows, "There are no users. Add one below, and name it in an ACL as user:NAME.");
  $("more-users").textContent = users.more ? `Showing the first ${number(rows.length)} users.` : "";
}

function userRow({ name, password, tokens, operator }, clients) {
  const total = field => number(clients.reduce((sum, client) => sum + (client[field] ?? 0), 0));
  const token = program => [program, " ", dangerButton("Revoke", `Revoke ${program} of ${name}`, changing(() => revoke(name, program)))];
  return row(COLUMNS, [
    createElement("span", [name, " ", operator ? badge("operator", "info") : ""]),
    password ? "set" : "none", tokens.map(token), number(clients.length), total("watchCount"), total("requests"),
    actions(
      button("Password …", `Set the password of ${name}`, changing(() => setPassword(name))),
      button("New token …", `New token for ${name}`, changing(() => addToken(name))),
      dangerButton("Remove …", `Remove ${name}`, changing(() => remove(name)))),
  ]);
}

const changing = (action, place = "users-error") => reporting(place, () => action().then(refresh));
const pageOf = name => "users/" + encodeURIComponent(name);

async function add() {
  const warning = "After you add the first user, only operators may change settings, change the ensemble's members, or list clients.";
  if (!isFirst || await confirmDialog(warning, "Add user", null, { destructive: false })) {
    await submitAndClear($("add-user"), ({ name, password }) => change("POST", pageOf(name), {}, password)
      .catch(error => Promise.reject(error.status === CONFLICT ? new Error(`There is already a user named ${name}.`) : error)));
  }
}

async function setPassword(name) {
  const password = await promptDialog(`New password for ${name}`, "Set password", { type: "password", autocomplete: "new-password" });
  if (password !== null) {
    await change("PUT", pageOf(name), {}, password);
  }
}

async function addToken(name) {
  const program = await promptDialog(`Enter the name of the program that will use the new token of ${name}.`, "Create token");
  if (program === null) {
    return;
  }
  await issueToken(name, program, 0).catch(async error => {
    if (error.status !== CONFLICT) {
      throw error;
    }
    if (await confirmDialog(`${name} already has a token for ${program}. Revoke it, and close the connections that use it?`, "Replace token")) {
      await issueToken(name, program, 1);
    }
  });
}

async function issueToken(name, program, replace) {
  tokensPending++;
  const { token, replaced } = await change("POST", pageOf(name), { program, replace }).finally(() => tokensPending--);
  const note = replaced ? " The earlier token of that name is now revoked. Its programs are disconnected until they get this one." : "";
  $("issued-tokens").append(createElement("p", `For ${program}.${note}`), createElement("pre", `${name}:${token}`));
  $("issued").hidden = false;
  $("hide-token").focus();
}

async function revoke(name, program) {
  if (await confirmDialog(`Revoke the token ${program} of ${name}, and close the connections that use it?`, "Revoke")) {
    const { revoked } = await change("DELETE", pageOf(name), { program });
    if (!revoked) {
      throw new Error(`${name} has no token ${program} any more, so nothing was revoked.`);
    }
  }
}

async function remove(name) {
  if (await confirmDialog(`Remove ${name}, and close this user's connections?`, "Remove")) {
    await change("DELETE", pageOf(name), {});
  }
}

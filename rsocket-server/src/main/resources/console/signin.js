// Signs the operator in and out.

import { get, UNAUTHORIZED, useToken } from "./peer.js";
import { removeStoredToken, storeToken } from "./reload.js";
import { $, escapeInvisible } from "./text.js";

let token = null; // a token that the peer has accepted

/** Resolves to the operator's token: after a reload that of the previous page, and otherwise the one from the form. */
export async function signIn() {
  token = removeStoredToken();
  addEventListener("pagehide", () => token !== null && storeToken(token));
  addEventListener("pageshow", event => event.persisted && removeStoredToken() === null && signOut());
  if (token !== null && (await tryToken(token))?.isAccessDenied) { // an outage is no reason to sign out
    token = null;
    $("sign-in-error").textContent = "Your token is not valid any more. Sign in again.";
  }
  token ??= await askForToken();
  $("who").textContent = escapeInvisible("Signed in as " + (token.includes(":") ? token.split(":")[0] : "this peer's operator"));
  return token;
}

export const isSignedIn = () => token !== null;

export function signOut() {
  token = null;
  location.reload();
}

/** Uses the token for all further requests. Resolves to the error of a first request, or to null. */
function tryToken(candidate) {
  useToken(candidate);
  return get("status").then(() => null, error => error);
}

function askForToken() {
  $("sign-in").hidden = false;
  $("token").focus();
  return new Promise(resolve => $("sign-in").addEventListener("submit", async event => {
    event.preventDefault();
    const typed = $("token").value.trim();
    const error = await tryToken(typed);
    if (error === null) {
      $("token").value = "";
      $("sign-in").hidden = true;
      resolve(typed);
    } else {
      $("sign-in-error").textContent = error.status === UNAUTHORIZED && !typed.includes(":")
        ? "This token is not valid. Enter the output of fluxkeeper secret --operator-token FILE, or without a secret the file operator.token in this peer's data directory, or enter an operator's name and token as NAME:TOKEN."
        : escapeInvisible(error.message);
    }
  }));
}

// Follows the change stream once for all windows of this browser. A browser opens only six connections to a peer, so a
// stream for each window would leave none for requests. Each window sends its token to subscribe, and null to leave.

import { follow, useToken } from "./peer.js";

const RETRY_MILLIS = 2000;

const tokens = new Map(); // by the message port of each subscribed window
let stream = null; // the token and the AbortController of the current request
let state = null; // the message that tells a new window whether the stream is live

addEventListener("connect", event => serve(event.ports[0]));
serve(self); // this is the only port where the browser has no shared workers

function serve(port) {
  port.onmessage = ({ data: token }) => {
    if (token === null) {
      tokens.delete(port);
    } else {
      tokens.set(port, token);
    }
    if (stream === null || ![...tokens.values()].includes(stream.token)) {
      open(); // a token is used only while its window is signed in
    } else if (token !== null && state !== null) {
      port.postMessage(state);
    }
  };
}

async function open() {
  stream?.controller.abort();
  stream = state = null;
  if (tokens.size === 0) {
    return;
  }
  const [[port, token]] = tokens;
  const current = stream = { token, controller: new AbortController() };
  useToken(token);
  const failure = await follow("../changes", { path: "/" }, current.controller.signal, publish)
    .then(() => "The change stream has ended.", error => error.message);
  if (stream === current) {
    publish({ type: "BROKEN", failure });
    // The next attempt uses another window's token, in case this one was revoked.
    if (tokens.delete(port)) {
      tokens.set(port, token);
    }
    setTimeout(() => stream === current && open(), RETRY_MILLIS);
  }
}

function publish(event) {
  if (event.type === "BEGIN" || event.type === "BROKEN") {
    state = event;
  }
  tokens.forEach((token, port) => port.postMessage(event));
}

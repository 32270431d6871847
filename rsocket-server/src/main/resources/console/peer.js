// The HTTP client for the peer that served this page. The token is not stored in a cookie, so other pages cannot use it.

let token = "";

export function signIn(typed) {
  token = typed.trim();
}

/** Returns the name of the signed-in user. */
export const signedIn = () => (token.includes(":") ? token.slice(0, token.indexOf(":")) : "this peer's operator");

export class Refusal extends Error {
  constructor(status, words) {
    super(words);
    this.status = status;
  }

  get isForStranger() {
    return this.status === 401 || this.status === 403;
  }
}

async function send(method, page, parameters, body, signal) {
  const query = new URLSearchParams(parameters);
  let answer;
  try {
    answer = await fetch(`${page}?${query}`, { method, body, signal, headers: { Authorization: "Bearer " + token } });
  } catch (failed) {
    throw new Refusal(0, "The peer cannot be reached.");
  }
  if (!answer.ok) {
    const refusal = await answer.json().catch(() => ({}));
    throw new Refusal(answer.status, refusal.error ?? "The peer returned HTTP " + answer.status + ".");
  }
  return answer;
}

export async function get(page, parameters = {}) {
  return (await send("GET", page, parameters)).json();
}

export async function change(method, page, parameters, body) {
  return (await send(method, page, parameters, body)).json();
}

export async function text(page) {
  return (await send("GET", page, {})).text();
}

/** Calls back for each server-sent event, and returns when the stream ends. */
export async function follow(page, parameters, signal, heard) {
  const answer = await send("GET", page, parameters, undefined, signal);
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) {
      return;
    }
    const events = (rest + value).split("\n\n");
    rest = events.pop();
    events.filter(event => event.startsWith("data: ")).forEach(event => heard(JSON.parse(event.slice(6))));
  }
}

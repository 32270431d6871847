// The HTTP client for the peer that served this page. The token goes into a header, which other sites cannot make a browser send.

export const UNREACHABLE = 0;
export const UNAUTHORIZED = 401;
export const NOT_FOUND = 404;
export const CONFLICT = 409;
export const GONE = 410;
export const CHOICE_REQUIRED = 428;
const OUTCOME_UNKNOWN = 504;

/** The request timeout. It is longer than the peer's own timeouts, so that the peer's error arrives first. */
const TIMEOUT_MILLIS = 35_000;

let token = "";

export function useToken(next) {
  token = next;
}

export class HttpError extends Error {
  constructor(status, message, details) {
    super(message);
    this.details = details;
    this.status = status;
  }

  get isAccessDenied() {
    return this.status === UNAUTHORIZED || this.status === 403;
  }

  get mayHaveBeenApplied() {
    return this.status === UNREACHABLE || this.status === OUTCOME_UNKNOWN;
  }
}

async function send(method, page, parameters, body, signal = AbortSignal.timeout(TIMEOUT_MILLIS)) {
  const query = new URLSearchParams(Object.entries(parameters ?? {}).flatMap(([name, value]) => [value].flat().map(each => [name, each])));
  let response;
  try {
    response = await fetch(`${page}?${query}`, { method, body, signal, headers: { Authorization: "Bearer " + token } });
  } catch (error) {
    throw new HttpError(UNREACHABLE, "The peer cannot be reached.");
  }
  if (!response.ok) {
    const details = await response.json().catch(() => ({}));
    throw new HttpError(response.status, details.error ?? "The peer returned HTTP " + response.status + ".", details);
  }
  return response;
}

export async function get(page, parameters = {}) {
  return (await send("GET", page, parameters)).json();
}

/**
 * Fetches a paginated list until it ends or has at least `wanted` items. Returns the first response, with all fetched
 * items in `items`. Its `more` field says whether further items exist.
 */
export async function list(page, parameters, wanted) {
  const first = await get(page, parameters);
  const { items } = first;
  let after = first.next;
  while (after !== null && items.length < wanted) {
    const following = await get(page, { ...parameters, after });
    items.push(...following.items);
    after = following.next;
  }
  return { ...first, more: after !== null };
}

/**
 * Returns request parameters that make a write fail if the znode has changed since it was read. They include the czxid,
 * because a deleted and recreated znode starts again at version 0.
 */
export const ifUnchanged = ({ path, stat }) => ({ path, version: stat.version, czxid: stat.czxid });

export async function change(method, page, parameters, body, timeoutMillis = TIMEOUT_MILLIS) {
  try {
    return await (await send(method, page, parameters, body, AbortSignal.timeout(timeoutMillis))).json();
  } catch (error) {
    throw error.status || parameters.preview ? error : new HttpError(UNREACHABLE, "The peer did not answer, so the change may or may not have been applied.");
  }
}

/**
 * Fetches the metrics, and returns a function that looks up a metric by name and label. That function returns NaN for a
 * missing metric.
 */
export async function metrics() {
  const text = await (await send("GET", "metrics", {})).text();
  return (name, label = "") => Number(new RegExp(`^fluxkeeper_${name}\\{\\S*${label}\\S* (\\S+)`, "m").exec(text)?.[1]);
}

/** Calls back for each server-sent event, and returns when the stream ends. */
export async function follow(page, parameters, signal, onEvent) {
  const response = await send("GET", page, parameters, undefined, signal);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) {
      return;
    }
    const events = (rest + value).split("\n\n");
    rest = events.pop();
    events.filter(event => event.startsWith("data: ")).forEach(event => onEvent(JSON.parse(event.slice(6))));
  }
}

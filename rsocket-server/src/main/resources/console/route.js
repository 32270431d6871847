// Routing by URL fragment: #/VIEW for a view, or #/VIEW/PATH for a znode or subtree. Signing in preserves the
// fragment, so the URL can be shared as a link. The Undo view adds the point that is reviewed, as in
// #/past/PATH?at=POINT, or the timeline's window, as in #/past/PATH?from=TIME&to=TIME.

import { createElement } from "./text.js";

export const parentOf = path => path.slice(0, Math.max(1, path.lastIndexOf("/")));
export const childOf = (parent, name) => (parent === "/" ? "" : parent) + "/" + name;

/** Turns a typed path into an absolute one without a trailing slash. */
export const absolute = typed => "/" + typed.replace(/^\/|\/$/g, "");

export const locationOf = (path, view = "znodes") => "#/" + view + path.split("/").map(encodeURIComponent).join("/");
export const linkTo = (path, text = path) => createElement("a", text, { href: locationOf(path), class: "path" });

export const openZnode = path => open(locationOf(path));
export const openPast = (path, at) => open(pastLocationOf(path, { at }));

export function pastLocationOf(path, choices = {}) {
  const query = Object.entries(choices).filter(([, value]) => value).map(pair => pair.join("=")).join("&");
  return locationOf(path, "past") + (query && "?" + query);
}

export function open(fragment) {
  if (location.hash === fragment) {
    dispatchEvent(new Event("hashchange")); // reloads the view
  } else {
    location.hash = fragment;
  }
}

/** Sets the URL to the znode's path, without adding an entry to the browser's history. */
export const stayAt = path => history.replaceState(null, "", locationOf(path));

export function current() {
  const [, view, path, query] =
    /^#\/(past)(\/.*)\?((?:at|from|to|each)=.*)$/.exec(location.hash) ?? /^#\/(\w+)(\/.*)?$/.exec(location.hash) ?? [];
  const choices = query?.split("&").map(pair => pair.split("=").map(decode)) ?? [];
  return { ...Object.fromEntries(choices), view, path: path && decode(path) };
}

function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch (strayPercentSign) {
    return text;
  }
}

// Carries the operator's token across a reload of the tab.
//
// Browsers write sessionStorage to disk and restore it with a closed tab, and they send cookies to every port of a host.
// So neither gets the token itself. When the page is left, sessionStorage gets the token encrypted with a one-time pad,
// and a short-lived cookie gets the pad. The next page erases both.

const ITEM = "fluxkeeper-sign-in";
const RELOAD_SECONDS_MAX = 60;

const randomBytes = count => crypto.getRandomValues(new Uint8Array(count));
const xor = (bytes, pad) => bytes.map((byte, index) => byte ^ pad[index]);
const toHex = bytes => [...bytes].map(byte => byte.toString(16).padStart(2, "0")).join("");
const fromHex = text => Uint8Array.from(text.match(/../g), digits => parseInt(digits, 16));

function setCookie(name, value, seconds) {
  const secure = location.protocol === "https:" ? "; Secure" : "";
  document.cookie = `${name}=${value}; Max-Age=${seconds}; Path=${location.pathname}; SameSite=Strict${secure}`;
}

export function storeToken(token) {
  const bytes = new TextEncoder().encode(token);
  const pad = randomBytes(bytes.length);
  const cookie = `${ITEM}-${toHex(randomBytes(8))}`; // other tabs share the cookies, and may reload at the same time
  sessionStorage.setItem(ITEM, JSON.stringify({ cookie, encrypted: toHex(xor(bytes, pad)) }));
  setCookie(cookie, toHex(pad), RELOAD_SECONDS_MAX);
}

/** Erases the stored token and returns it. Returns null if there is none, or its pad has expired. */
export function removeStoredToken() {
  try {
    const stored = JSON.parse(sessionStorage.getItem(ITEM));
    if (stored === null) {
      return null;
    }
    const pad = document.cookie.split("; ").find(pair => pair.startsWith(stored.cookie + "="))?.split("=")[1];
    sessionStorage.removeItem(ITEM);
    setCookie(stored.cookie, "", 0);
    return pad ? new TextDecoder().decode(xor(fromHex(stored.encrypted), fromHex(pad))) : null;
  } catch (storageIsBlocked) {
    return null;
  }
}

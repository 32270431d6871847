// This window's subscription to the change stream, which stream-worker.js shares among all windows.

const SCRIPT = new URL("stream-worker.js", import.meta.url);

/**
 * Calls back with each event of the stream. BEGIN means that the stream is live, and that earlier changes may have been
 * missed. BROKEN means that it has failed, and will be opened again. Returns a function that ends the subscription.
 */
export function subscribe(token, onEvent) {
  const worker = new (globalThis.SharedWorker ?? Worker)(SCRIPT, { type: "module" });
  const port = worker.port ?? worker;
  worker.onerror = () => onEvent({ type: "BROKEN", failure: "The change stream could not be started." });
  port.onmessage = ({ data }) => onEvent(data);
  port.postMessage(token);
  return () => {
    worker.onerror = port.onmessage = null;
    port.postMessage(null);
    worker.terminate?.();
  };
}

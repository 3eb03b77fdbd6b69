// Switches the till to each new release. This script is outside the bundle, and imports nothing, so it also runs if a
// release fails to start. Unsent sales stay in IndexedDB.

/** A till stays open for weeks, so it has to ask for new releases. The request stays within the shop's network. */
const CHECK_INTERVAL_MS = 5_000;

// vite-plugin-pwa generates and registers the service worker, which holds one release of the page.
navigator.serviceWorker?.ready.then((registration) => {
  const ownWorker = registration.active;
  // The check fails while the till is offline.
  setInterval(() => registration.update().catch(() => {}), CHECK_INTERVAL_MS);

  const timer = setInterval(() => {
    if (document.querySelector("[data-busy], dialog[open]")) return;
    registration.waiting?.postMessage({ type: "SKIP_WAITING" });
    if (registration.active === ownWorker) return;
    clearInterval(timer);
    // A reload during the renewal of a token would lose the new token, so this holds the lock of ui/login.ts.
    navigator.locks.request("token", () => new Promise(() => location.reload()));
  }, 500);
});

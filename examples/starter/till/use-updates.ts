import { useEffect } from "react";

/** A till stays open for weeks, so it has to ask for new versions. */
const CHECK_INTERVAL_MS = import.meta.env.MODE === "demo" ? 2_000 : 600_000;

let registration: ServiceWorkerRegistration | undefined;

/** The service worker that holds this version of the page. vite-plugin-pwa generates and registers it. */
let ownWorker: ServiceWorker | null;

void navigator.serviceWorker?.ready.then((ready) => {
  registration = ready;
  ownWorker = ready.active;
  // The check fails while the till is offline.
  setInterval(() => ready.update().catch(() => {}), CHECK_INTERVAL_MS);
});

/** Switches to a new version of the page once the till is idle and no dialog is open. Unsent sales stay in IndexedDB. */
export const useUpdates = ({ isIdle }: { isIdle: boolean }): void =>
  useEffect(() => {
    if (!isIdle) return;
    const timer = setInterval(() => {
      if (!registration || document.querySelector("dialog[open]")) return;
      registration.waiting?.postMessage({ type: "SKIP_WAITING" });
      if (registration.active === ownWorker) return;
      clearInterval(timer);
      location.reload();
    }, 500);
    return () => clearInterval(timer);
  }, [isIdle]);

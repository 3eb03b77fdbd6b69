// Runs in the service worker, and lets the page's `fetch` calls bypass that worker. In Chromium, a sync request during
// the switch to a new release would restart the former worker, and the new one would keep waiting.
self.addEventListener("install", (event) => {
  event.addRoutes?.({ condition: { requestDestination: "" }, source: "network" });
});

// A service worker that caches the page, so that it opens without a network connection.
const FILES = ["/", "/page.js"];

addEventListener("install", (event) => event.waitUntil(caches.open("page").then((cache) => cache.addAll(FILES))));

addEventListener("fetch", (event) => {
  if (!FILES.includes(new URL(event.request.url).pathname)) return;
  event.respondWith(fetch(event.request).catch(() => caches.match(event.request)));
});

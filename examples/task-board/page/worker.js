// Keeps the page's own files available offline. Concordat takes care of the data.
const FILES = ["/", "/main.js", "/style.css"];

self.addEventListener("install", (event) => event.waitUntil(caches.open("page").then((cache) => cache.addAll(FILES))));

self.addEventListener("fetch", (event) => {
  if (event.request.method !== "GET") return;
  const load = async () => {
    const response = await fetch(event.request);
    if (response.ok) await (await caches.open("page")).put(event.request, response.clone());
    return response;
  };
  event.respondWith(load().catch(() => caches.match(event.request)));
});

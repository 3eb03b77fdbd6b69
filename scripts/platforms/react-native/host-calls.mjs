// A bare Hermes VM has no I/O. This module prints each call, and `sync-in-hermes.mjs` types the answer into the VM's
// prompt. It also provides the globals that React Native and Expo would.
import { AbortController, AbortSignal } from "abort-controller/dist/abort-controller";
import "fast-text-encoding";

const waiting = [];

export const callHost = (name, ...args) =>
  new Promise((resolve) => globalThis.print(`call ${JSON.stringify([waiting.push(resolve) - 1, name, args])}`));

Object.assign(globalThis, {
  answer: (id, result) => waiting[id](result),
  AbortController,
  AbortSignal,
  crypto: { getRandomValues: (bytes) => bytes.map(() => Math.random() * 256) },
  setTimeout: (callback, ms) => {
    const timer = { isCleared: false };
    void callHost("sleep", ms).then(() => timer.isCleared || callback());
    return timer;
  },
  clearTimeout: (timer) => {
    timer.isCleared = true;
  },
  fetch: async (url, { method, headers, body }) => {
    const response = await callHost("fetch", url, { method, headers, body });
    return { url, status: response.status, headers: new Map(response.headers), text: async () => response.text };
  },
});

// A bare Hermes VM has no I/O. This module prints each call, and `sync-in-hermes.mjs` types the answer into the VM's
// prompt. It also provides the globals that React Native and Expo would.
import { AbortController, AbortSignal } from "abort-controller/dist/abort-controller";
import "fast-text-encoding";

const waiting = [];

const send = (name, args, onAnswer) =>
  globalThis.print(`call ${JSON.stringify([waiting.push(onAnswer) - 1, name, args])}`);

export const callHost = (name, ...args) => new Promise((resolve) => send(name, args, resolve));

Object.assign(globalThis, {
  answer: (id, result) => waiting[id](result),
  AbortController,
  AbortSignal,
  // The AbortController of React Native calls these two methods.
  console: { assert: () => undefined, error: globalThis.print },
  crypto: { getRandomValues: (bytes) => bytes.map(() => Math.random() * 256) },
  setTimeout: (callback, ms) => {
    const timer = { isCleared: false };
    // A timer must not use a promise, because the polyfill for promises uses timers.
    send("sleep", [ms], () => timer.isCleared || callback());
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

// The polyfill for TextEncoder lacks this standard method. The client always passes a target that is large enough.
TextEncoder.prototype.encodeInto = (text, target) => {
  const bytes = new TextEncoder().encode(text);
  target.set(bytes);
  return { read: text.length, written: bytes.length };
};

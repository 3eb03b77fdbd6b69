import { elementKey } from "@concordat/crdt";

/**
 * In Node.js, `Buffer` is many times faster than `btoa` and `atob`. Browsers have no `Buffer`, or a polyfill that lacks
 * the URL-safe form. Each use tests `globalThis.Buffer` again, so that the client's bundle omits the branch.
 */
const hasUrlSafeForm = globalThis.Buffer?.isEncoding("base64url");

/** V8 keeps an array of this size in its heap. Reading its `buffer` moves it out, which takes longer than a copy. */
const IN_HEAP_BYTES_MAX = 64;

/** Encodes bytes in base64. The URL-safe form has no padding. */
export const base64Of = (bytes: Uint8Array, form: "base64" | "base64url" = "base64"): string => {
  if (globalThis.Buffer && hasUrlSafeForm) {
    const isInHeap = bytes.length <= IN_HEAP_BYTES_MAX;
    return (isInHeap ? Buffer.from(bytes) : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)).toString(form);
  }
  // The key of an element has one character for each byte, as `btoa` expects.
  const text = btoa(elementKey(bytes));
  return form === "base64" ? text : text.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
};

/** Decodes either form of base64. Malformed input produces arbitrary bytes instead of throwing an error. */
export const bytesOfBase64 = (text: string): Uint8Array => {
  if (globalThis.Buffer && hasUrlSafeForm) return new Uint8Array(Buffer.from(text, "base64"));
  const digits = text
    .replaceAll("-", "+")
    .replaceAll("_", "/")
    .replace(/[^A-Za-z0-9+/]/g, "");
  return Uint8Array.from(atob(digits.length % 4 === 1 ? digits.slice(0, -1) : digits), (one) => one.charCodeAt(0));
};

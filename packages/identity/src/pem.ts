import { Buffer } from "node:buffer";

export interface PemBlock {
  readonly label: string;
  readonly bytes: Uint8Array;
}

/** Encodes strict PEM (RFC 7468), with lines of 64 characters and a final line feed. */
export const encodePem = (label: string, bytes: Uint8Array): string => {
  const lines = encodeBase64(bytes).replace(/.{64}(?=.)/g, "$&\n");
  return `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n`;
};

/** Decodes all PEM blocks in order. Returns `undefined` if a block is invalid or there is text outside the blocks. */
export const decodePem = (text: string): readonly PemBlock[] | undefined => {
  const blocks: PemBlock[] = [];
  const outside = text.replace(
    /-----BEGIN ([A-Z0-9 ]{1,64})-----([A-Za-z0-9+/=\s]*)-----END \1-----/g,
    (_, label, body) => {
      const bytes = decodeBase64(body);
      if (bytes === undefined) return "broken";
      blocks.push({ label, bytes });
      return "";
    },
  );
  return outside.trim() === "" ? blocks : undefined;
};

export const encodeBase64 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("base64");

/**
 * Decodes base64 or base64url, with or without padding, ignoring white space. Returns `undefined` for any other input,
 * or if the unused trailing bits are not zero (RFC 4648, section 3.5).
 */
export const decodeBase64 = (text: string): Uint8Array | undefined => {
  const digits = text
    .replace(/\s+/g, "")
    .replaceAll("-", "+")
    .replaceAll("_", "/")
    .replace(/={1,2}$/, "");
  if (!/^[A-Za-z0-9+/]+$/.test(digits)) return undefined;
  const bytes = Uint8Array.from(Buffer.from(digits, "base64"));
  return encodeBase64(bytes).replace(/=+$/, "") === digits ? bytes : undefined;
};

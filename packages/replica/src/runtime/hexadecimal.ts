export const hexadecimal = (bytes: Uint8Array): string => bufferOf(bytes).toString("hex");

export const hexadecimalBytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "hex"));

/** Decodes valid hexadecimal digits into `target`. For a short string, this is faster than `hexadecimalBytes`. */
export const writeHexadecimal = (text: string, target: Uint8Array, offset: number): void => {
  for (let at = 0; at < text.length; at += 2) {
    const high = text.charCodeAt(at);
    const low = text.charCodeAt(at + 1);
    // Only the codes of letters have bit 6 set, and their low four bits start at 1.
    target[offset + (at >> 1)] = 16 * ((high & 15) + 9 * (high >> 6)) + (low & 15) + 9 * (low >> 6);
  }
};

/** Returns a `Buffer` view of the same memory, without copying. */
export const bufferOf = ({ buffer, byteOffset, byteLength }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

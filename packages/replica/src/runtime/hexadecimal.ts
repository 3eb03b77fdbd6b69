export const hexadecimal = (bytes: Uint8Array): string => bufferOf(bytes).toString("hex");

export const hexadecimalBytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "hex"));

/** Returns a `Buffer` view of the same memory, without copying. */
export const bufferOf = ({ buffer, byteOffset, byteLength }: Uint8Array): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

import { formatBytes } from "@concordat/system";

/** Formats a value as JSON for a reader. A file is replaced by its name and its size. */
export const jsonText = (value: unknown): string =>
  JSON.stringify(value, (_, member: unknown) => {
    const { name, type, bytes } = Object(member);
    const isFile =
      [name, type, bytes?.$bytes].every((part) => typeof part === "string") && Object.keys(Object(member)).length === 3;
    return isFile ? `${name} (${formatBytes(Buffer.byteLength(bytes.$bytes, "base64"))})` : member;
  });

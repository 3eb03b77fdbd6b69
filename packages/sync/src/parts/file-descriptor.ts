import { createHash } from "node:crypto";
import type { FileDescriptor, StoredFile } from "@concordat/replica/portable/internal";

export const descriptorOf = ({ bytes, name, type }: StoredFile): FileDescriptor => ({
  name,
  type,
  size: bytes.length,
  sha256: createHash("sha256").update(bytes).digest("hex"),
});

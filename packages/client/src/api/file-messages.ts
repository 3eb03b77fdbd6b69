import type { RejectionReason } from "./messages.js";

/** The length limit of a file's name and of its type, which travel in a URL and in a header. */
export const FILE_LABEL_LENGTH_MAX = 255;

export const OPAQUE_TYPE = "application/octet-stream";

const INLINE_TYPE =
  /^(image\/(png|jpeg|gif|webp|avif|heic)|(audio|video)\/(mp4|mpeg|ogg|webm|wav)|application\/pdf)(?=;|$)/;

/** Returns the media type under which a file is delivered. Only types that cannot run scripts are kept. */
export const servedTypeOf = (type: string): string => INLINE_TYPE.exec(type.toLowerCase())?.[0] ?? OPAQUE_TYPE;

/** The route's answer to a file request, unless it delivers a file or reports a problem. */
export interface FileAnswer {
  /** Confirms a write. After a check, the token is absent if the file still has to be sent. */
  readonly token?: string | undefined;
  readonly rejected?: Pick<RejectionReason, "code" | "reason"> | undefined;
  /** After the rejection of a write, whether the node knows that the entry was deleted in an area of the user. */
  readonly isDeleted?: boolean | undefined;
  /** After a check of a confirmed upload, whether this node lacks that upload. */
  readonly isLost?: boolean | undefined;
}

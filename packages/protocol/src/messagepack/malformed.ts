import { type Blame, ProtocolError } from "../protocol-error.js";

/** An internal error for bytes or values that violate the format. `shapeError` converts it to a `ProtocolError`. */
export class Malformed extends Error {
  constructor(
    problem: string,
    /** The byte offset of the problem. It is set only when decoding. */
    readonly offset?: number,
  ) {
    super(problem);
  }
}

export function malformed(problem: string, offset?: number): never {
  throw new Malformed(problem, offset);
}

/** Converts `Malformed` to a `shape` error that includes the location. Any other error is returned unchanged. */
export const shapeError = (error: unknown, where: () => string, blame: Blame): unknown => {
  if (!(error instanceof Malformed)) return error;
  const place = error.offset === undefined ? "" : ` (at byte ${error.offset})`;
  const path = where();
  return new ProtocolError("shape", `${path && `${path}: `}${error.message}${place}`, { blame });
};

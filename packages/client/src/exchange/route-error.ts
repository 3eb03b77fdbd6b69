import { ClientError } from "../api/client-error.js";
import type { SyncProblemCode } from "../api/messages.js";

const heldBackErrors = new WeakSet<object>();

/** Converts the body of a failed response from the sync route into an error. */
export const routeError = ({ code, isRecovering, message }: Readonly<Record<string, unknown>>): ClientError => {
  const error = new ClientError(code as SyncProblemCode, String(message));
  if (isRecovering === true) heldBackErrors.add(error);
  return error;
};

/** Returns whether an error only means that a recovering server waits for the resends of other devices. */
export const isHeldBack = (error: unknown): boolean => heldBackErrors.has(error as object);

import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

type Limits = Partial<Record<keyof typeof REPLICA_LIMITS, number>>;

/** Runs `body` with lower limits, so that a small amount of data reaches them. */
export const withLimits = async <T>(limits: Limits, body: () => Promise<T>): Promise<T> => {
  const before = { ...REPLICA_LIMITS };
  Object.assign(REPLICA_LIMITS, limits);
  try {
    return await body();
  } finally {
    Object.assign(REPLICA_LIMITS, before);
  }
};

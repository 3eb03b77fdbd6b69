const FLAG = "--heap-growing-percent";

/**
 * How far the heap may grow beyond its live objects before the next full garbage collection. V8's default is up to
 * 300%. With that default, most of the memory used during a long import consists of unreachable objects and the native
 * buffers that they retain.
 */
const GROWTH_PERCENT = 50;

/**
 * Makes V8 collect garbage sooner, unless Node.js was started with an explicit value for this flag. The flag affects
 * the whole process, so only the server calls this function. Call it after startup, because changing a flag invalidates
 * V8's code caches.
 */
export const limitHeapGrowth = async (): Promise<void> => {
  if (process.execArgv.some((option) => option.replaceAll("_", "-").startsWith(FLAG))) return;
  try {
    const { setFlagsFromString } = await import("node:v8");
    setFlagsFromString(`${FLAG}=${GROWTH_PERCENT}`);
  } catch {
    // Other runtimes do not implement V8's flags, and keep their own policy.
  }
};

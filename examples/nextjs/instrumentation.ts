/** Opens the database when the server starts, so that commands can reach it before the first request. */
export const register = async (): Promise<void> => {
  if (process.env.NEXT_RUNTIME === "nodejs") {
    const { getDb } = await import("./lib/db");
    // Do not wait, because the previous server may still have the directory open. The next request reports any error.
    getDb().catch(() => undefined);
  }
};

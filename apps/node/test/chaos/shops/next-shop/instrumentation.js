export const register = async () => {
  if (process.env.NEXT_RUNTIME === "nodejs") await (await import("./shop-node.mjs")).getDb();
};

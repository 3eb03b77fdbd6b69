import { readFileSync } from "node:fs";

/** Loading PKI.js replaces a global crypto engine that the application may have set. Concordat uses no engine. */
export const withoutPkijsEngine = {
  name: "without-pkijs-engine",
  setup: ({ onLoad }) => {
    onLoad({ filter: /[\\/]pkijs[\\/]build[\\/]index[.\w]*$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(/^initCryptoEngine\(\);$/m, ""),
    }));
  },
};

import { DatabaseSync } from "node:sqlite";

/** Opens a real SQLite file, with the methods of `expo-sqlite` that the adapter calls. */
export const openDatabase = (file) => {
  const database = new DatabaseSync(file);
  return {
    execAsync: async (source) => database.exec(source),
    runAsync: async (source, parameters) => database.prepare(source).run(...parameters),
    getAllAsync: async (source, parameters) => database.prepare(source).all(...parameters),
  };
};

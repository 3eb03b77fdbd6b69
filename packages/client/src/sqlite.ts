export { type SqliteDatabase, sqliteClientStorage } from "./storage/sqlite-storage.js";

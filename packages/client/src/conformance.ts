export { checkClientStorage } from "./storage/check-client-storage.js";

export { describeRecipient } from "./backup-section.js";
export { starPrivateKeys } from "./private-keys.js";

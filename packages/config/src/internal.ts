export { describeRecipient } from "./backup-section.js";
export { isKeyFile, isSecureUrl, loginFaults, ruleFaults } from "./login-settings.js";
export { starPrivateKeys } from "./private-keys.js";

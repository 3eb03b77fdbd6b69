export { abbreviateRecipient, findInvalidRecipient, RECIPIENTS_MAX } from "./age-recipients.js";
export { BACKUP_DEFAULTS, EVERY_MS_MIN, KEEP_MAX } from "./backup-section.js";
export { isKeyFile, isSecureUrl, loginFaults, ruleFaults } from "./login-settings.js";
export { mapPlaceholders } from "./placeholders.js";
export { starPrivateKeys } from "./private-keys.js";

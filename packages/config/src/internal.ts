export {
  BACKUP_DEFAULTS,
  describeRecipient,
  EVERY_MS_MIN,
  isAgeRecipient,
  KEEP_MAX,
  RECIPIENTS_MAX,
} from "./backup-section.js";
export { isKeyFile, isSecureUrl, loginFaults, ruleFaults } from "./login-settings.js";
export { starPrivateKeys } from "./private-keys.js";

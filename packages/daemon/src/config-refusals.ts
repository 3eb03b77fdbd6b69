export type { ConfigCaution } from "./reload/config-caution.js";
export { configCautions, unaskedServer } from "./reload/config-cautions.js";
export { configRefusals } from "./reload/config-refusals.js";

export { type InspectedReplica, type InspectOptions, inspect } from "./inspect.js";
export { replicaSource } from "./replica-source.js";
export { type ServedUi, serveUi } from "./serve-ui.js";
export { capabilitiesOf, type DaemonFacts, type UiCapabilities } from "./ui-capabilities.js";
export { linkOfRunning, placeFileOf } from "./ui-place.js";
export type { UiOverview, UiSource } from "./ui-source.js";

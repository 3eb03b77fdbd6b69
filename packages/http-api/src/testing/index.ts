export { parseEntityTags } from "../entry/entity-tag.js";
export { decodeListCursor, encodeListCursor } from "../entry/list-cursor.js";
export { mergePatch } from "../entry/merge-patch.js";
export { openapiDocument } from "../openapi/openapi-document.js";
export { nodeStatusShape } from "../status/status-shape.js";
export { type ApiUnderTest, openApi } from "./api-under-test.js";

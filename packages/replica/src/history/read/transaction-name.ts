import type { Uuid } from "@concordat/crdt";
import type { TransactionName } from "../../api/history.js";
import { shortIdOf } from "../../database/record-uuid.js";

export const nameOf = (id: Uuid): TransactionName => ({ id, shortId: shortIdOf(id) });

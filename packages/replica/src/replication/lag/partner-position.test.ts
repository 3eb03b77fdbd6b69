import { NO_LINEAGE, PartedRuv, type ServerUuid } from "@concordat/crdt";
import { expect, test } from "vitest";
import type { DatabaseState } from "../../database/database.js";
import { NO_STREAMS } from "../../database/uncovered-changes.js";
import { PartnerPosition } from "./partner-position.js";

const US = "00000000-0000-4000-8000-000000000001" as ServerUuid;
const THEM = "00000000-0000-4000-8000-000000000002" as ServerUuid;
const OTHERS = "00000000-0000-4000-8000-000000000003" as ServerUuid;

const ruv = (seen: Readonly<Record<string, number>>): PartedRuv =>
  PartedRuv.EMPTY.with(
    Object.entries(seen).map(
      ([server, at]) => [server as ServerUuid, { seen: at, purged: 0, lineage: NO_LINEAGE }] as const,
    ),
  );

const state = (seen: Readonly<Record<string, number>>, sequence: number): DatabaseState => ({
  ruv: ruv(seen),
  head: { sequence, commit: new Uint8Array(8) },
  clockMicros: 0,
  totals: { liveEntries: 9, tombstones: 0, recordBytes: 0 },
  history: undefined,
  unclaimed: NO_STREAMS,
  uncovered: new Map(),
  purgedSequence: 0,
});

test("a partner's own changes are never counted as missing on that partner, even if its last request predates them", () => {
  const position = new PartnerPosition();
  position.observeAcknowledged({ server: THEM, ruv: ruv({ [US]: 5 }), sequence: 3 }, state({ [US]: 5 }, 3));
  position.observeShown(THEM, ruv({ [US]: 5, [THEM]: 7 }), state({ [US]: 5 }, 3));
  const after = state({ [US]: 5, [THEM]: 7 }, 4);
  position.observeCommit(after);
  expect(position.behindBy(after, 1_000_000)).toEqual({ seconds: 0, changes: 0 });
  expect(position.acknowledgedRuv).toEqual(ruv({ [US]: 5, [THEM]: 7 }));
  // A request reflects only the changes that the partner had when it sent the request.
  position.observeAcknowledged({ server: THEM, ruv: ruv({ [US]: 5, [THEM]: 6 }), sequence: 3 }, after);
  expect(position.behindBy(after, 1_000_000)).toEqual({ seconds: 0, changes: 0 });
});

test("receiving a partner's own changes does not imply that the partner has any other changes", () => {
  const position = new PartnerPosition();
  position.observeAcknowledged({ server: THEM, ruv: ruv({}), sequence: 0 }, state({}, 0));
  position.observeShown(THEM, ruv({ [THEM]: 7 }), state({}, 0));
  const after = state({ [THEM]: 7, [OTHERS]: 400_000 }, 2);
  position.observeCommit(after);
  expect(position.behindBy(after, 1_400_000)).toEqual({ seconds: 1, changes: 2 });
});

test("a connected partner is not notified of its own changes, and they are not counted as missing later", () => {
  const position = new PartnerPosition();
  const after = state({ [THEM]: 7 }, 1);
  position.observeAcknowledged({ server: THEM, ruv: ruv({}), sequence: 0 }, state({}, 0));
  position.observeShown(THEM, ruv({ [THEM]: 7 }), state({}, 0));
  position.observeCommit(after);
  expect(position.shownBy(THEM)).toEqual(ruv({ [THEM]: 7 }));
  expect(position.shownBy(OTHERS)).toEqual(ruv({}));
  position.observeDisconnect();
  expect(position.shownBy(THEM)).toEqual(ruv({}));
  position.observeCommit(after);
  expect(position.behindBy(after, 1_000_000)).toEqual({ seconds: 0, changes: 0 });
  position.observeAcknowledged({ server: OTHERS, ruv: ruv({}), sequence: 0 }, after);
  expect(position.behindBy(after, 1_000_000)).toEqual({ seconds: 1, changes: 1 });
});

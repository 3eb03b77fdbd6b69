import type { Replica } from "@concordat/replica";
import { withoutMessage } from "./shown-node.js";

/** A query limit that is large enough to return all of the stored data. */
const ALL = 1_000;

/** Returns everything that an application can read from a replica, as JSON that can be compared between versions. */
export const shownContent = async (replica: Replica): Promise<unknown> => {
  const { entries } = await replica.list({ limit: ALL });
  const { domainUuid, totals } = replica.status();
  return comparable({
    domainUuid,
    totals,
    digest: await replica.digest(),
    problems: (await replica.verify()).problems,
    entries,
    conflicts: (await replica.conflicts({ limit: ALL })).conflicts.map(withoutMessage),
    found: {
      class: (await replica.find({ attribute: "class", value: "imported", limit: ALL })).entries.map(
        ({ uuid }) => uuid,
      ),
      tags: (await replica.find({ attribute: "tags", value: "new" })).entries.map(({ uuid }) => uuid),
    },
  });
};

/** Converts values that JSON cannot represent to strings that include their type. */
const comparable = (value: unknown): unknown =>
  JSON.parse(
    JSON.stringify(value, (_, member: unknown) => {
      if (typeof member === "bigint") return `integer ${member}`;
      if (member instanceof Uint8Array) return `bytes ${Buffer.from(member).toString("hex")}`;
      return member;
    }),
  );

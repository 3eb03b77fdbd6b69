import { parseUuid, type Uuid } from "@concordat/replica";
import { DistinctWarnings } from "./distinct-warnings.js";
import type { UserRights } from "./user-rights.js";

/** Every request looks at each subscription, so the limit bounds the work for one request. */
const SUBSCRIPTIONS_MAX = 1_000;

/** Calls the application's `subscriptionsOf`, validates the result, and warns about whatever is left out. */
export class SubscriptionLists {
  readonly #warnings: DistinctWarnings;

  constructor(
    private readonly subscriptionsOf: (rights: never) => unknown,
    onWarning: (message: string) => void,
  ) {
    this.#warnings = new DistinctWarnings(onWarning);
  }

  /** @throws TypeError if the application has returned something other than a list of strings. */
  async read({ given, user }: UserRights): Promise<Uuid[]> {
    const { subscriptionsOf } = this;
    const list = await subscriptionsOf(given as never);
    if (!Array.isArray(list) && !(list instanceof Set))
      throw new TypeError(`subscriptionsOf must return an array or a set of UUIDs, but got ${describe(list)}.`);
    const uuids = new Set<Uuid>();
    for (const item of list) {
      // A reference without a value is `undefined`. Users write such references, and must not break their own sync.
      if (item === undefined || item === null) continue;
      if (typeof item !== "string")
        throw new TypeError(`subscriptionsOf must return UUIDs, but its list contains ${describe(item)}.`);
      const uuid = parseUuid(item);
      if (uuid) uuids.add(uuid);
      else
        this.#warnings.warn(
          "malformed",
          `subscriptionsOf returned ${JSON.stringify(item.slice(0, 50))}, which is not a UUID and is ignored. Return the UUIDs of entries.`,
        );
    }
    if (uuids.size > SUBSCRIPTIONS_MAX)
      this.#warnings.warn(
        `limit ${user}`,
        `subscriptionsOf returned ${uuids.size} entries for the user ${JSON.stringify(user)}, who receives only the first ${SUBSCRIPTIONS_MAX}. Sort the query by importance, and give it a limit.`,
      );
    return [...uuids].slice(0, SUBSCRIPTIONS_MAX);
  }
}

/** Names only the type, because the value may be a whole entry. */
const describe = (value: unknown): string =>
  value === undefined || value === null ? String(value) : `a value of type ${typeof value}`;

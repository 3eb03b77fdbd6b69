import { Readable } from "node:stream";
import type { Archive, Uuid } from "@concordat/replica";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import type { PostgresBridge } from "../../src/index.js";
import { Company } from "./company.js";
import { MAPPING, type Node, OWN_LIBRARY, openNode } from "./company-node.js";

/** Writes an order with its lines in one transaction. */
export const sell = async (
  db: Node,
  lineCount = 2,
  values: { area?: string; placedAt?: Date; customer?: Uuid } = {},
): Promise<Uuid> => {
  const { result } = await db.transact(async ({ kinds }) => {
    const initial = { area: "office", placedAt: new Date(), total: 5 * lineCount, note: 0, remark: 0 };
    const order = await kinds.order.create({ ...initial, ...values });
    for (let count = 0; count < lineCount; count += 1) await kinds.line.create({ order, cents: 5 });
    return order;
  });
  return result;
};

/** Starts the ledger's company with one hub, for the tests of single situations. */
export const startSingleHub = async (
  server: PostgresServer | undefined,
  selectArchive = (bridge: PostgresBridge): Archive => bridge.archive,
  library = OWN_LIBRARY,
  mapping = MAPPING,
) => {
  const company = await Company.start(server as PostgresServer);
  const bridge = library.postgresBridge({ ...mapping, pool: company.pool });
  const time = { aheadMs: 0 };
  const db = await openNode(selectArchive(bridge), time, library);
  await bridge.catchUp(db);
  const column = async (text: string): Promise<unknown[]> => (await company.query(text)).flatMap(Object.values);
  return {
    bridge,
    column,
    company,
    db,
    time,
    /** Lets the bridge catch up. Returns the orders' notes, the number of lines, and the first words of the errors. */
    copy: async (node = db) => {
      await bridge.catchUp(node);
      return {
        notes: await column("select note from orders order by note"),
        lines: (await column("select count(*)::int from lines"))[0],
        reasons: await column("select distinct substring(error from '\\w+') from bridge_rejected order by 1"),
      };
    },
    /** Runs the statements that the errors of the orders print. */
    decide: async (decision: "keep" | "follow"): Promise<void> => {
      for (const error of await column("select error from bridge_rejected where kind = 'order'"))
        await company.query(String(new RegExp(`select [^;]*'${decision}'\\);`).exec(String(error))));
    },
    /** Makes a backup, and returns a function that restores it. */
    backUp: async () => {
      const backup = await Readable.from(db.backup()).toArray();
      return () => db.restore({ backup: Readable.from(backup), discardLocalChanges: true });
    },
  };
};

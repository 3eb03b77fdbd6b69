import { randomUUID } from "node:crypto";
import { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import { onTestFinished } from "vitest";
import { POSTGRES_BRIDGE_SQL, type PostgresBridgeOptions } from "../../src/index.js";
import { connectPool, type Pool } from "./order-database.js";

const SCHEMA = readFileSync(new URL("company.sql", import.meta.url), "utf8");

interface Database {
  readonly name: string;
  readonly office: Pool;
  readonly bridge: Pool;
}

/** The company's PostgreSQL database, with its writers and its dump. */
export class Company {
  /** The bridge's pool. It reaches the restored database after a restore. */
  readonly pool: PostgresBridgeOptions["pool"] & EventEmitter = Object.assign(new EventEmitter(), {
    connect: () => this.#current.bridge.connect(),
  });
  #current!: Database;
  readonly #openTransactions = new Map<number, (ending: string) => Promise<void>>();

  private constructor(
    private readonly server: PostgresServer,
    private readonly bridgePort: string,
  ) {}

  static async start(server: PostgresServer, bridgePort = new URL(server.url).port): Promise<Company> {
    const company = new Company(server, bridgePort);
    company.#current = await company.#create();
    onTestFinished(async () => {
      await company.endTransactions();
      await company.#drop(company.#current);
    });
    await company.query(`create schema bridge; set local search_path = bridge; ${POSTGRES_BRIDGE_SQL}`);
    await company.query(SCHEMA);
    return company;
  }

  async query<Row = Record<string, unknown>>(text: string, ...values: unknown[]): Promise<Row[]> {
    return (await this.#current.office.query(text, values)).rows as Row[];
  }

  /** Ends a writer's open transaction, and leaves another transaction open after `statement`. */
  async write(writer: number, ending: "commit" | "rollback", statement: string): Promise<void> {
    await this.#openTransactions.get(writer)?.(ending);
    const connection = await this.#current.office.connect();
    await connection.query(`begin; ${statement}`);
    this.#openTransactions.set(writer, async (end) => {
      this.#openTransactions.delete(writer);
      await connection.query(end);
      connection.release();
    });
  }

  async endTransactions(): Promise<void> {
    for (const end of this.#openTransactions.values()) await end("commit");
  }

  async killConnections(): Promise<void> {
    await this.query("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'bridge'");
  }

  async dump(): Promise<void> {
    await this.server.runProgram(
      "pg_dump",
      "-Fc",
      "-Z0",
      "--no-sync",
      "-f",
      "company.dump",
      this.#urlOf(this.#current),
    );
  }

  /**
   * Restores the dump into a new database, and kills the bridges' connections to the former database.
   *
   * @param waitForBridges delays the drop, because PgBouncer would keep a bridge waiting for a missing database.
   */
  async restore(waitForBridges?: () => Promise<unknown>): Promise<void> {
    await this.endTransactions();
    const [former, restored] = [this.#current, await this.#create()];
    await this.server.runProgram("pg_restore", "-1", "-d", this.#urlOf(restored), "company.dump");
    this.#current = restored;
    await this.killConnections();
    await waitForBridges?.();
    await this.#drop(former);
  }

  #urlOf({ name }: Database): string {
    return new URL(name, this.server.url).href;
  }

  async #create(): Promise<Database> {
    const name = `company_${randomUUID().slice(0, 8)}`;
    await this.server.query(`create database ${name}`);
    await this.server.query(`alter database ${name} set search_path = public, bridge;
      alter database ${name} set lock_timeout = '10s'`);
    const office = connectPool(new URL(this.server.url).port, name, "concordat");
    const bridge = connectPool(this.bridgePort, name, "bridge") as Pool & EventEmitter;
    // The bridge needs this event to survive a connection that is killed while it opens.
    bridge.on("connect", (client) => this.pool.emit("connect", client));
    return { name, office, bridge };
  }

  async #drop({ bridge, name, office }: Database): Promise<void> {
    await office.end();
    await this.server.query(`drop database ${name} with (force)`);
    await bridge.end();
  }
}

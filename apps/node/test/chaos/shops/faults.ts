import { makeBackup } from "./backups.js";
import { type Chain, DAEMON_SHOP, HUBS, SHOPS } from "./chain.js";
import { wifi } from "./chain-node.js";
import type { OutageKind } from "./network.js";

/** The random choices for one fault. Each type of fault uses some of them. */
export interface FaultChoices {
  readonly target: string;
  /** A hub other than the target. */
  readonly partner: string;
  readonly outage: OutageKind;
  readonly durationMs: number;
  readonly isAbrupt: boolean;
}

interface Fault {
  readonly targets: readonly string[];
  /** Causes the fault, and resolves when it is over. */
  run(chain: Chain, choices: FaultChoices): Promise<unknown>;
}

const NODES = [...HUBS, ...SHOPS];
const DAEMONS = [...HUBS, DAEMON_SHOP];

const restartAfter = (signal: "SIGKILL" | "SIGTERM"): Fault => ({
  targets: NODES,
  run: async (chain, { durationMs, target }) => {
    await chain.node(target).stop(signal);
    await chain.timeline.pass(durationMs / 3);
    await chain.node(target).start();
  },
});

const interruptLinks = (targets: readonly string[], chooseEnds: (choices: FaultChoices) => string[]): Fault => ({
  targets,
  run: ({ network, timeline }, choices) => {
    const ends = chooseEnds(choices);
    timeline.record(`  ${ends.join(" to ")}: ${choices.outage}`);
    return timeline.pass(choices.durationMs).finally(network.interrupt(choices.outage, ...ends));
  },
});

export const FAULTS = {
  kill: restartAfter("SIGKILL"),
  restart: restartAfter("SIGTERM"),
  freeze: {
    targets: NODES,
    run: async (chain, { durationMs, target }) => {
      chain.node(target).signal("SIGSTOP");
      await chain.timeline.pass(durationMs);
      chain.node(target).signal("SIGCONT");
    },
  },
  isolate: interruptLinks(NODES, ({ target }) => [target]),
  partition: interruptLinks(NODES, ({ partner, target }) => [target, partner]),
  wifi: interruptLinks(NODES, ({ target }) => [wifi({ name: target })]),
  "postgres-link": interruptLinks(["postgres"], ({ target }) => [target]),
  "postgres-restart": {
    targets: ["postgres"],
    run: async ({ postgres, timeline }, { durationMs, isAbrupt }) => {
      await (isAbrupt ? postgres.crash() : postgres.runProgram("pg_ctl", "stop", "--pgdata=data", "--mode=fast"));
      await timeline.pass(durationMs / 2);
      await postgres.restart();
    },
  },
  "issuer-outage": {
    targets: ["issuer"],
    run: async ({ issuer, timeline }, { durationMs }) => {
      await issuer.stop();
      await timeline.pass(2 * durationMs);
      await issuer.start();
    },
  },
  "issuer-key": { targets: ["issuer"], run: ({ issuer }) => issuer.stop().then(issuer.start) },
  "page-reload": {
    targets: NODES,
    run: (chain, { target }) => Promise.all(chain.tabletsAt(chain.node(target)).map((tablet) => tablet.load())),
  },
  reload: {
    targets: DAEMONS,
    run: async (chain, { target }) => {
      // A change of this setting makes the daemon replace its sync route.
      const toggle = (value: string): string => (value === "accept" ? "reject" : "accept");
      await chain.node(target).admin.editConfig((text) => text.replace(/(?<=^deleted_references = ")\w+/m, toggle));
      await chain.node(target).runPatiently("reload");
    },
  },
  renew: {
    targets: DAEMONS,
    run: (chain, { isAbrupt, target }) =>
      chain.node(target).runPatiently("renew-replication-certificate", ...(isAbrupt ? ["--now"] : [])),
  },
  compact: { targets: NODES, run: (chain, { target }) => chain.node(target).runPatiently("compact") },
  backup: { targets: NODES, run: (chain, { target }) => makeBackup(chain, chain.node(target)) },
} satisfies Record<string, Fault>;

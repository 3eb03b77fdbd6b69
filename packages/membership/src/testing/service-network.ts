import type { DomainUuid, ServerUuid } from "@concordat/crdt";
import { channelPair } from "@concordat/protocol";
import { expect } from "vitest";
import type { SiteLink } from "../fleet/observe-sites.js";
import type { Setting } from "../fleet/setting.js";
import type { SiteHealth } from "../fleet/site-health.js";
import type { StoredInvitation } from "../invitations.js";
import type { MembershipError } from "../membership-error.js";
import type { Meeting } from "../service/conversation.js";
import type { StoredSightings } from "../service/fleet-view.js";
import type { MembershipState, Renaming } from "../service/membership-host.js";
import { MembershipService } from "../service/membership-service.js";
import { decodeMessage, type Message } from "../service/message.js";
import type { LinkReport, NodeReport } from "../service/node-report.js";
import { SeededChance } from "./seeded-chance.js";

/** The author of every change that these nodes make. */
export const SERVER = "11111111-1111-4111-8111-111111111111" as ServerUuid;

/**
 * Connects membership services in one process, without sockets. A node is reachable while `nodes` maps its origin to
 * it.
 */
export class ServiceNetwork {
  readonly nodes = new Map<string, ServiceNode>();
  readonly chance: SeededChance;
  nowMs = 1_800_000_000_000;
  /** A hook that is awaited before each message and each connection. */
  delay: () => Promise<void> = async () => undefined;

  /** Called with each message that a node sends. */
  onMessage: (message: Message, to: ServiceNode, bytes: number) => void = () => undefined;

  constructor(seed = 1) {
    this.chance = new SeededChance(seed);
  }

  node(name: string): ServiceNode {
    return new ServiceNode(this, `repl://${name}:1`);
  }

  /** Creates an outbound-only node. */
  caller(hostName: string): ServiceNode {
    return new ServiceNode(this, hostName);
  }

  connect(from: ServiceNode, origin: string): Meeting {
    this.nowMs += 1;
    const to = origin.includes("://") ? this.nodes.get(origin) : undefined;
    if (to === undefined) throw new Error("connection refused");
    const key = this.chance.bytes(32);
    const [here, there] = channelPair();
    const meeting = (channel: typeof here, peer: ServiceNode): Meeting => ({
      partner: peer.origin,
      traffic: channel.traffic,
      peerCertificate: peer.certificate,
      isPeerValidNow: true,
      exportKey: () => key,
      send: async (parts) => {
        await this.delay();
        for (const part of parts) this.onMessage(decodeMessage(part), peer, part.length);
        return channel.send(parts);
      },
      receive: () => channel.receive(),
      close: (reason) => channel.close(reason),
    });
    void to.service.accept(meeting(there, from));
    return meeting(here, to);
  }
}

export class ServiceNode {
  service: MembershipService;
  certificate: Uint8Array;
  kept: MembershipState | undefined;
  settings: readonly Setting[] = [];
  sightings: StoredSightings | undefined;
  readonly invitations = new Map<string, StoredInvitation>();
  /** For a full node, the state that its replica would report for each site. */
  readonly siteLinks = new Map<string, SiteLink>();
  /** For a site, the health information that it would report. */
  health: SiteHealth | undefined;
  clockOffMs = 0;
  domainUuid: DomainUuid | undefined;
  links: readonly LinkReport[] = [];
  /** Further fields of the node's report. */
  reported: Partial<NodeReport> = {};
  /** False if an application sets the node's origin, as `serve` does. */
  hasOwnOrigin = true;
  isDiskFull = false;
  lacksAreaFeed = false;
  /** If false, even storing the membership state fails. */
  keepsMembership = true;
  /** For a site, the origin of the hub that its replica would report. */
  follows: string | undefined;
  /** For a site, whether its link to its hub works while the hub is reachable. */
  isLinked = true;
  /** For a site, the origins of the full nodes with which its replica would make no progress. */
  readonly avoidedHubs = new Set<string>();
  /** The origins that this node has connected to, or tried to. */
  readonly dialled: string[] = [];
  /** The partners as of the last `onChange`. */
  applied: readonly unknown[] = [];
  #starts = 0;

  constructor(
    readonly network: ServiceNetwork,
    public origin: string,
  ) {
    this.certificate = network.chance.bytes(12);
    network.nodes.set(origin, this);
    this.service = this.start();
  }

  /**
   * Starts a new service. Any work that the previous service still has in progress fails, as if its process had been
   * killed.
   */
  start(): MembershipService {
    this.#starts += 1;
    const start = this.#starts;
    const assertAlive = (): void => {
      if (start !== this.#starts) throw new Error("killed");
    };
    const assertWritable = (): void => {
      assertAlive();
      if (this.isDiskFull) throw new Error("no space left on device");
    };
    this.service = new MembershipService(
      {
        nowMs: () => this.network.nowMs + this.clockOffMs,
        randomBytes: (length) => this.network.chance.bytes(length),
        whereabouts: () => ({ origin: this.origin, certificates: [this.certificate] }),
        connect: async (origin) => {
          await this.network.delay();
          assertAlive();
          this.dialled.push(origin);
          return this.network.connect(this, origin);
        },
        keep: async (state) => {
          await this.network.delay();
          assertAlive();
          if (!this.keepsMembership) throw new Error("no space left on device");
          this.kept = state;
        },
        keepSettings: async (settings) => {
          assertWritable();
          this.settings = settings;
        },
        keepInvitation: async (id, invitation) => {
          assertWritable();
          if (invitation) this.invitations.set(id, invitation);
          else this.invitations.delete(id);
        },
        siteLinks: () => this.siteLinks,
        onChange: async () => {
          this.applied = this.service.partners([]).members;
        },
        report: () => ({
          version: "1",
          certificateEndsMs: 1,
          links: this.links,
          domainUuid: this.domainUuid,
          ...this.reported,
        }),
        ...(this.hasOwnOrigin && { rename: (origin: string) => this.answerAt(origin) }),
        health: () => this.health,
        follows: () => this.follows,
        isLinked: (origin) => this.isLinked && origin === this.follows && this.network.nodes.has(origin),
        lacksAreaFeed: () => this.lacksAreaFeed,
        avoidsHub: (origin) => this.avoidedHubs.has(origin),
        switchTo: async (origin) => {
          if (this.service.partners([]).members.some((one) => one.origin === origin)) this.follows = origin;
        },
        announce: async () => ({ server: SERVER, ts: this.network.nowMs }),
        renewCertificate: async () => {
          this.certificate = this.network.chance.bytes(12);
        },
        onFailure: () => undefined,
      },
      this.kept,
      { settings: this.settings, sightings: this.sightings, invitations: [...this.invitations.values()] },
    );
    return this.service;
  }

  get origins(): readonly (string | undefined)[] {
    return this.service.members.map(({ origin }) => origin);
  }

  async answerAt(origin: string): Promise<Renaming> {
    const { nodes } = this.network;
    const before = nodes.get(origin);
    if (before === undefined) nodes.set(origin, this);
    return {
      keep: async () => {
        if (this.isDiskFull) throw new Error("no space left on device");
        this.origin = origin;
      },
      undo: async () => {
        if (before === undefined) nodes.delete(origin);
      },
    };
  }

  /** Changes the origin in the node's own configuration, and restarts the node. */
  async moveTo(origin: string): Promise<void> {
    this.network.nodes.delete(this.origin);
    this.origin = origin;
    this.network.nodes.set(origin, this);
    await this.start().exchange();
  }

  /** Restarts with an empty disk, which means a new membership key and a new certificate. */
  loseDisk(): void {
    this.kept = undefined;
    this.settings = [];
    this.sightings = undefined;
    this.invitations.clear();
    this.certificate = this.network.chance.bytes(12);
    this.start();
  }
}

/** Creates the nodes a to e and joins them in that order, so that a and b are administrators. */
export const fiveMembers = async (): Promise<FiveMembers> => {
  const network = new ServiceNetwork();
  const node = (name: string): ServiceNode => network.node(name);
  const nodes = [node("a"), node("b"), node("c"), node("d"), node("e")] as const;
  const [a, ...others] = nodes;
  for (const node of others) await node.service.join((await a.service.invite()).token);
  for (const node of nodes) await node.service.exchange();
  return { network, nodes };
};

export interface FiveMembers {
  readonly network: ServiceNetwork;
  readonly nodes: readonly [ServiceNode, ServiceNode, ServiceNode, ServiceNode, ServiceNode];
}

/** Asserts that each node lists exactly the given nodes as members. */
export const expectEachOther = (nodes: readonly ServiceNode[]): void => {
  const origins = new Set(nodes.map(({ origin }) => origin));
  for (const node of nodes) expect(new Set(node.origins), `members at ${node.origin}`).toEqual(origins);
};

/** Returns "done" if the attempt succeeds, and otherwise the code and message of its error. */
export const codeOf = (attempt: Promise<unknown>): Promise<string> =>
  attempt.then(
    () => "done",
    (error: MembershipError) => `${error.code}: ${error.message}`,
  );

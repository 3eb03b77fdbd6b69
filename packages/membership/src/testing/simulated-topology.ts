import { admitMember } from "../admit-member.js";
import { type MemberKey, memberSecret } from "../member-key.js";
import { foundMembership } from "../membership.js";
import { removeMember } from "../remove-member.js";
import type { Role, Statement } from "../statement.js";
import type { SeededChance } from "./seeded-chance.js";
import { type Disk, SimulatedNode } from "./simulated-node.js";

const SITES = 3;

const bytesOf = (statements: readonly Statement[]): readonly Uint8Array[] => statements.map(({ bytes }) => bytes);

/** A simulated cluster: its nodes, the network between them, and the operators' actions. */
export class SimulatedTopology {
  readonly nodes: SimulatedNode[] = [];
  nowMs = 1_800_000_000_000;
  readonly chance: SeededChance;
  readonly #backups: { readonly node: SimulatedNode; readonly disk: Disk }[] = [];
  #isSplit = false;
  #round = 0;
  #names = 0;

  constructor(chance: SeededChance) {
    this.chance = chance;
    this.#addNode(true).describeItself(this.nowMs);
  }

  get up(): readonly SimulatedNode[] {
    return this.nodes.filter(({ isUp }) => isUp);
  }

  /** The running nodes that consider themselves members. */
  get members(): readonly SimulatedNode[] {
    return this.up.filter((node) => node.knowsMembership && node.isMember);
  }

  /**
   * The keys whose removal is still on record. A removal is lost if it was stored only on a failed disk or on a removed
   * node.
   */
  get removed(): ReadonlySet<MemberKey> {
    const heard = this.nodes.filter(({ key, view }) => !view.removed.has(key));
    return new Set(heard.flatMap(({ view }) => [...view.removed.keys()]));
  }

  /** Each node pulls once from each of its suppliers. */
  pullAll(): void {
    this.#round += 1;
    this.nowMs += 60_000;
    for (const consumer of this.up) {
      const answers = (origin: string): boolean => this.#at(origin, consumer) !== undefined;
      for (const partner of consumer.suppliers(answers, this.#round)) {
        const supplier = partner.origin === undefined ? undefined : this.#at(partner.origin, consumer);
        if (supplier !== undefined) consumer.pullFrom(partner, supplier, this.nowMs);
      }
      const next = consumer.nextToMeet(this.#round);
      const met = next?.origin === undefined ? undefined : this.#at(next.origin, consumer);
      if (next !== undefined && met !== undefined) consumer.meet(next, met, this.nowMs);
    }
  }

  split(): void {
    this.#isSplit = !this.#isSplit;
  }

  heal(): void {
    this.#isSplit = false;
    for (const node of this.nodes) if (!node.isUp) node.start(this.nowMs);
  }

  /** Joins a new or reset node with a token from an administrator that it can reach. */
  join(role: Role, node: SimulatedNode = this.#addNode(true), inviters = this.members): void {
    const able = inviters.filter((one) => one !== node && this.#reaches(one, node) && one.isAdministrator);
    const inviter = this.chance.pick(able);
    if (inviter === undefined) {
      if (!node.isMember || node.view.members.length === 1) this.nodes.splice(this.nodes.indexOf(node), 1);
      return;
    }
    const { membership, secret } = inviter.disk;
    const ownSecret = memberSecret(this.chance.bytes(32));
    node.begin({
      ...node.disk,
      secret: ownSecret,
      certificate: this.chance.bytes(12),
      membership: foundMembership(membership.founder, membership.recognized),
    });
    const newcomer = { key: node.key, role, origin: node.disk.origin };
    const admission = admitMember(membership, secret, newcomer, this.nowMs);
    const description = node.description(this.nowMs);
    inviter.take(bytesOf(description === undefined ? admission : [...admission, description]));
    node.take(bytesOf([...inviter.disk.membership.statements.values()]));
  }

  promote(): void {
    const administrator = this.chance.pick(this.members.filter((node) => node.isAdministrator));
    const key = this.chance.pick(administrator?.view.members ?? [])?.key;
    if (administrator === undefined || key === undefined) return;
    const { membership, secret } = administrator.disk;
    administrator.take(bytesOf(admitMember(membership, secret, { key, role: "administrator" }, this.nowMs)));
  }

  /** Makes one administrator remove a random member from its member list. */
  remove(isWanted: (key: MemberKey) => boolean): void {
    const administrator = this.chance.pick(this.members.filter((node) => node.isAdministrator));
    const wanted = administrator?.view.members.filter(({ key }) => key !== administrator.key && isWanted(key));
    const key = this.chance.pick(wanted ?? [])?.key;
    if (administrator === undefined || key === undefined) return;
    const { membership, secret } = administrator.disk;
    administrator.take([removeMember(membership, secret, key, this.nowMs).bytes]);
  }

  removeDead(): void {
    const alive = new Set(this.nodes.map(({ key }) => key));
    this.remove((key) => !alive.has(key));
  }

  renew(): void {
    this.#change({ certificate: this.chance.bytes(12) });
  }

  rename(): void {
    this.#change({ origin: this.#newOrigin() });
  }

  /** Destroys a random node permanently, together with its disk. */
  die(): void {
    const node = this.chance.pick(this.members);
    if (node !== undefined && this.members.length > 3) this.nodes.splice(this.nodes.indexOf(node), 1);
  }

  stop(): void {
    const node = this.chance.pick(this.up);
    if (node !== undefined && this.up.length > 3) node.isUp = false;
  }

  start(): void {
    this.chance.pick(this.nodes.filter(({ isUp }) => !isUp))?.start(this.nowMs);
  }

  write(): void {
    const node = this.chance.pick(this.up);
    node?.write(`write ${this.#names++}`);
  }

  backUp(): void {
    const node = this.chance.pick(this.members);
    if (node !== undefined) this.#backups.push({ node, disk: node.disk });
  }

  /** Rolls a machine back to an earlier state of its own disk. */
  restore(): void {
    const backup = this.chance.pick(this.#backups);
    if (backup === undefined || !this.nodes.includes(backup.node)) return;
    const { origin, writes } = backup.node.disk;
    backup.node.begin({ ...backup.disk, origin, writes });
    backup.node.start(this.nowMs);
  }

  /** Starts another machine from a copy of a disk, while the original keeps running. */
  copy(): void {
    const disk = this.chance.pick(this.#backups)?.disk;
    if (disk === undefined) return;
    const copy = this.#addNode(true);
    copy.begin({ ...disk, origin: copy.disk.origin });
    copy.start(this.nowMs);
  }

  /** Adds a partner section to one node's `server.toml`. */
  tabulate(): void {
    const node = this.chance.pick(this.members);
    const other = this.chance.pick(this.members);
    if (node === undefined || other === undefined || node === other) return;
    const type = this.chance.pick(["pull", "allow-pull", "mutual-pull"] as const) ?? "mutual-pull";
    node.addTable({ origin: other.disk.origin, certificates: [other.disk.certificate], type });
  }

  /**
   * Adds a node that runs the first release, which has no membership support, as a configured partner of two members.
   */
  addReleased(): void {
    const released = this.#addNode(false);
    this.connectByTables(released);
  }

  /** Promotes a node that cannot reach any administrator. This may happen on several sides of a partition. */
  recover(): void {
    const isCutOff = (node: SimulatedNode): boolean =>
      !node.isAdministrator && !this.members.some((other) => other.isAdministrator && this.#reaches(node, other));
    const able = this.up.filter((node) => node.knowsMembership && !node.view.removed.has(node.key) && isCutOff(node));
    const node = this.chance.pick(able);
    node?.recognize(node.key);
  }

  loseAdministrators(): void {
    for (const node of this.nodes.filter((one) => one.isAdministrator)) this.nodes.splice(this.nodes.indexOf(node), 1);
    this.#isSplit = true;
    for (let site = 0; site < SITES; site += 1) this.recover();
  }

  /** Configures a node without membership support and two members as each other's partners. */
  connectByTables(released: SimulatedNode): void {
    released.begin({ ...released.disk, tables: [] });
    for (let count = 0; count < 2; count += 1) {
      const member = this.chance.pick(this.members.filter(({ isReader }) => !isReader));
      if (member === undefined) return;
      released.addTable({ origin: member.disk.origin, certificates: [member.disk.certificate], type: "mutual-pull" });
      member.addTable({ origin: released.disk.origin, certificates: [released.disk.certificate], type: "mutual-pull" });
    }
  }

  #change(change: Partial<Disk>): void {
    const node = this.chance.pick(this.members);
    if (node === undefined) return;
    node.begin({ ...node.disk, ...change });
    node.describeItself(this.nowMs);
  }

  #addNode(knowsMembership: boolean): SimulatedNode {
    const secret = memberSecret(this.chance.bytes(32));
    const certificate = this.chance.bytes(12);
    const disk = { secret, certificate, origin: this.#newOrigin(), writes: new Set<string>(), tables: [] };
    const node = new SimulatedNode({ ...disk, membership: foundMembership(secret.key) }, knowsMembership);
    node.site = this.chance.below(SITES);
    this.nodes.push(node);
    return node;
  }

  #newOrigin(): string {
    this.#names += 1;
    return `repl://n${this.#names}:1`;
  }

  #at(origin: string, from: SimulatedNode): SimulatedNode | undefined {
    return this.up.find((node) => node !== from && node.disk.origin === origin && this.#reaches(from, node));
  }

  #reaches(a: SimulatedNode, b: SimulatedNode): boolean {
    return !this.#isSplit || a.site === b.site;
  }
}

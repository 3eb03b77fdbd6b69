import { Buffer } from "node:buffer";
import { describeMember } from "../describe-member.js";
import { announcedStatements, lackingStatements } from "../exchange.js";
import { answerIntroduction, introduce } from "../introduction.js";
import type { MemberKey, MemberSecret } from "../member-key.js";
import { type Members, membersOf } from "../members.js";
import { type Membership, mayRecognize, profileOf, recognizeAdministrator, withStatements } from "../membership.js";
import { type Partner, type PartnerTable, partnersOf } from "../partners.js";
import { pullPartners } from "../pull-partners.js";
import type { Profile, Statement } from "../statement.js";
import { readStatement } from "../statement-bytes.js";

/** The contents of a node's disk. Copying it creates a clone. */
export interface Disk {
  readonly secret: MemberSecret;
  readonly membership: Membership;
  readonly certificate: Uint8Array;
  readonly origin: string;
  readonly writes: ReadonlySet<string>;
  readonly tables: readonly PartnerTable[];
}

const isSame = (left: Uint8Array, right: Uint8Array): boolean => left === right || Buffer.compare(left, right) === 0;

/** Caches decoded statements across all nodes of a run. Statements are still passed between nodes as bytes. */
const statementsRead = new Map<string, Statement>();
const read = (bytes: Uint8Array): Statement => {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset + bytes.length - 72, 72).toString("latin1");
  const statement = statementsRead.get(key) ?? readStatement(bytes);
  statementsRead.set(key, statement);
  return statement;
};

const views = new WeakMap<Membership, Members>();
const viewOf = (membership: Membership): Members => {
  const view = views.get(membership) ?? membersOf(membership);
  views.set(membership, view);
  return view;
};

export class SimulatedNode {
  isUp = true;
  /** When the node last contacted a partner. */
  contactMs = 0;
  /**
   * The node's network segment. Nodes in one segment always reach each other, and reach other segments unless the
   * network is partitioned.
   */
  site = 0;
  #hasContradicted = false;
  /** The cached partners, which are valid until the membership or the partner sections in `server.toml` change. */
  #partners: { membership: Membership; tables: Disk["tables"]; all: readonly Partner[] } | undefined;
  /** Every key whose removal was ever recorded on this disk. */
  readonly #knownRemoved = new Set<MemberKey>();

  constructor(
    public disk: Disk,
    /** False for a node that runs the first release, which only has the partners in its `server.toml`. */
    readonly knowsMembership = true,
  ) {}

  get key(): MemberKey {
    return this.disk.secret.key;
  }

  get view(): Members {
    return viewOf(this.disk.membership);
  }

  get isMember(): boolean {
    return this.view.members.some(({ key }) => key === this.key);
  }

  get isAdministrator(): boolean {
    return this.view.members.some(({ key, role }) => key === this.key && role === "administrator");
  }

  get isReader(): boolean {
    return this.view.members.some(({ key, role }) => key === this.key && role === "reader");
  }

  get partners(): readonly Partner[] {
    const { membership, tables } = this.disk;
    if (this.#partners?.membership === membership && this.#partners.tables === tables) return this.#partners.all;
    const all = this.knowsMembership
      ? partnersOf(this.view, this.key, tables)
      : tables.map((table) => ({ ...table, member: undefined, table }));
    this.#partners = { membership, tables, all };
    return all;
  }

  /** Whether another node uses this node's key, in which case the stored profile does not match this node. */
  get isInUseElsewhere(): boolean {
    const profile = profileOf(this.disk.membership, this.key)?.content;
    return profile !== undefined && (profile.origin !== this.disk.origin || !this.#shows(profile));
  }

  /** Replaces the machine's disk. */
  begin(disk: Disk): void {
    this.disk = disk;
    this.#knownRemoved.clear();
  }

  write(text: string): void {
    this.disk = { ...this.disk, writes: new Set([...this.disk.writes, text]) };
  }

  addTable(table: PartnerTable): void {
    const others = this.disk.tables.filter(({ origin }) => origin !== table.origin);
    this.disk = { ...this.disk, tables: [...others, table] };
  }

  start(nowMs: number): void {
    this.isUp = true;
    this.#hasContradicted = false;
    this.describeItself(nowMs);
  }

  /** Returns a new profile if the last one is out of date. */
  description(nowMs: number): Statement | undefined {
    const { membership, secret, origin, certificate } = this.disk;
    return describeMember(membership, secret, { origin, certificates: [certificate] }, nowMs);
  }

  describeItself(nowMs: number): void {
    const profile = this.description(nowMs);
    if (profile !== undefined) this.take([profile.bytes]);
  }

  take(statements: readonly Uint8Array[]): void {
    this.#keep(withStatements(this.disk.membership, statements.map(read)));
  }

  /** Simulates this node's operator approving an administrator. */
  recognize(key: MemberKey): void {
    const { membership } = this.disk;
    if (membership.recognized.includes(key) || !mayRecognize(membership, key)) return;
    // If two self-promoted administrators have removed each other, one of them becomes a member again.
    this.#knownRemoved.clear();
    this.#keep(recognizeAdministrator(membership, key));
  }

  accepts(certificate: Uint8Array): Partner | undefined {
    return this.partners.find(({ certificates }) => certificates.some((der) => isSame(der, certificate)));
  }

  /** Returns the partners that this node currently pulls from. */
  suppliers(canReach: (origin: string) => boolean, round: number): readonly Partner[] {
    const { partners } = this;
    const byTable = partners.filter(({ table, type }) => table !== undefined && type !== "allow-pull");
    if (!this.knowsMembership) return byTable;
    const originOf = new Map(partners.map(({ member, origin }) => [member?.key, origin]));
    const reaches = (key: MemberKey): boolean => canReach(originOf.get(key) ?? "");
    const chosen = new Set(pullPartners(this.view.members, this.key, reaches, round).map(({ key }) => key));
    return [
      ...byTable,
      ...partners.filter(({ member, table }) => table === undefined && member && chosen.has(member.key)),
    ];
  }

  /**
   * Returns the next member in rotation, because a read-only member may be the only one that this node can still reach.
   */
  nextToMeet(round: number): Partner | undefined {
    const members = this.partners.filter(({ member }) => member !== undefined);
    return members[round % members.length];
  }

  /** Exchanges statements with the node that responds at a partner's origin. */
  meet(partner: Partner, other: SimulatedNode, nowMs: number): void {
    if (!this.knowsMembership || !other.knowsMembership) return;
    const isExpected = partner.certificates.some((der) => isSame(der, other.disk.certificate));
    if (isExpected && other.accepts(this.disk.certificate)) this.#exchangeStatements(other);
    else this.#introduceItself(other, nowMs);
  }

  /** Pulls once from the node that responds at a partner's origin. */
  pullFrom(partner: Partner, supplier: SimulatedNode, nowMs: number): boolean {
    const known = supplier.accepts(this.disk.certificate);
    const isExpected = partner.certificates.some((der) => isSame(der, supplier.disk.certificate));
    const isLetIn = known !== undefined && known.type !== "pull";
    if (isExpected && isLetIn) {
      this.contactMs = nowMs;
      supplier.contactMs = nowMs;
      this.disk = { ...this.disk, writes: new Set([...this.disk.writes, ...supplier.disk.writes]) };
      if (this.knowsMembership && supplier.knowsMembership) this.#exchangeStatements(supplier);
      return true;
    }
    if (this.knowsMembership && supplier.knowsMembership && !(isExpected && known))
      this.#introduceItself(supplier, nowMs);
    return false;
  }

  /**
   * Exchanges statements in both directions. Pulling alone is not enough, because no member pulls from a reader or from
   * a node whose new origin is still unknown.
   */
  #exchangeStatements(supplier: SimulatedNode): void {
    const ours = this.disk.membership;
    const theirs = supplier.disk.membership;
    if (ours.digest === theirs.digest) return;
    this.take(lackingStatements(theirs, announcedStatements(ours)));
    supplier.take(lackingStatements(ours, announcedStatements(theirs)));
  }

  #introduceItself(supplier: SimulatedNode, nowMs: number): void {
    const sent = introduce(this.disk.membership, this.key);
    const answer = answerIntroduction(supplier.disk.membership, sent, this.disk.certificate);
    if (answer.kind === "member" || answer.kind === "waiting") supplier.#keep(answer.membership);
    if (answer.kind === "member" || answer.kind === "removed") this.take(answer.statements);
    if (answer.kind !== "outdated") return;
    this.take([answer.profile]);
    // Replace the profile only once, because two clones would otherwise keep replacing each other's profiles forever.
    if (!this.#hasContradicted) this.describeItself(nowMs);
    this.#hasContradicted = true;
  }

  #shows({ certificates }: Profile): boolean {
    return certificates.some((der) => isSame(der, this.disk.certificate));
  }

  #keep(membership: Membership): void {
    if (membership === this.disk.membership) return;
    this.disk = { ...this.disk, membership };
    for (const key of this.view.removed.keys()) this.#knownRemoved.add(key);
    const returned = this.view.members.find(({ key }) => this.#knownRemoved.has(key));
    if (returned !== undefined)
      throw new Error(`The removed member ${returned.key.slice(0, 8)} reappeared on ${this.disk.origin}.`);
  }
}

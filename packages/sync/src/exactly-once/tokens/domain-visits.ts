import type { ServerUuid } from "@concordat/replica";
import type { TokenContent } from "../../request/client-token.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { formatMark } from "./token-marks.js";

/*
 * A client's token names the domain that has issued it, and the domains that the client has left. Each visit is a row
 * with the time 0, which the nodes of every version cover. The row's UUID has these hexadecimal digits:
 *
 *     ffffffd   the prefix
 *     1 digit   how many other domains have served the client since the visit
 *     10 digits a hash of the domain
 *     6 digits  a hash of the client ID
 *     8 digits  `declined`
 *
 * One more row is the UUID of the issuing domain, so that a node of another domain can log it.
 */
const PREFIX = "ffffffd";

/** The issuing domain, and four former domains. */
const VISITS_MAX = 5;

const DECLINED_MAX = 0xff_ff_ff_ff;

interface Visit {
  readonly domain: string;
  readonly client: string;
  /** The client's transactions up to this number were confirmed before the client first came to the domain. */
  readonly declined: number;
}

/** The domains that have served a client, as one domain reads them from the client's token. */
export class DomainVisits {
  /** The most recent visit comes first. A token from a node that does not record visits has none. */
  readonly #visits: readonly Visit[];
  /** The rows with the time 0. */
  readonly #marks: readonly ServerUuid[];
  readonly #own: Visit | undefined;

  constructor(
    private readonly domainUuid: string,
    token: TokenContent | undefined,
  ) {
    this.#marks = token?.marks ?? [];
    this.#visits = this.#marks.filter(isVisit).sort().map(decodeVisit);
    const domain = hashDomain(domainUuid);
    this.#own = this.#visits.find((visit) => visit.domain === domain);
  }

  /** Whether another domain has issued the token. Replication will never bring the writes of such a token. */
  get isFromElsewhere(): boolean {
    return this.#visits[0] !== this.#own;
  }

  /** Whether another domain has issued the token, and this domain had never served the client before. */
  get isForeign(): boolean {
    return this.isFromElsewhere && this.#own === undefined;
  }

  /** The UUID of the domain that has issued the token, if the token names it. */
  get issuer(): string | undefined {
    return this.#marks.find((mark) => hashDomain(mark) === this.#visits[0]?.domain);
  }

  /** Returns the number of the client's last transaction that this domain must never replay, or 0. */
  declinedOf(client: string): number {
    // A client numbers its transactions from 1 again when it changes its ID.
    return this.#own?.client === hashClient(client) ? this.#own.declined : 0;
  }

  /** Returns `marks` with these visits, of which the visit to this domain is now the most recent. */
  recordIn(marks: readonly ServerUuid[], client: string, declined: number): ServerUuid[] {
    const { domainUuid } = this;
    const own = { domain: hashDomain(domainUuid), client: hashClient(client), declined };
    const visits = [own, ...this.#visits.filter((visit) => visit !== this.#own)].slice(0, VISITS_MAX);
    const issuer = marks.length > 0 ? this.issuer : undefined;
    const others = marks.filter((mark) => !isVisit(mark) && mark !== issuer);
    return [...others, domainUuid as ServerUuid, ...visits.map(encodeVisit)];
  }
}

/** Creates a hash function that remembers its last result, because one request needs that result several times. */
const createShortHash = (purpose: string, digits: number): ((value: string) => string) => {
  let last: { readonly value: string; readonly hash: string } | undefined;
  return (value) => {
    if (last?.value !== value) last = { value, hash: hashedUuid(purpose, value).slice(-digits) };
    return last.hash;
  };
};

const hashDomain = /* @__PURE__ */ createShortHash("domain", 10);

const hashClient = /* @__PURE__ */ createShortHash("visitor", 6);

const isVisit = (mark: string): boolean => mark.startsWith(PREFIX);

const encodeVisit = ({ client, declined, domain }: Visit, age: number): ServerUuid => {
  const digits = PREFIX + age + domain + client + Math.min(declined, DECLINED_MAX).toString(16).padStart(8, "0");
  return formatMark(digits);
};

const decodeVisit = (mark: string): Visit => {
  const digits = mark.replaceAll("-", "");
  return { domain: digits.slice(8, 18), client: digits.slice(18, 24), declined: Number.parseInt(digits.slice(24), 16) };
};

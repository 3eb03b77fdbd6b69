import type { PartnerConfig } from "@concordat/config";
import type { MembershipService } from "@concordat/membership";
import type { Logger } from "../log/logger.js";

/** Logs the members that join, leave or are renamed, and the partner tables that conflict with the membership. */
export class MembershipLog {
  readonly #service: MembershipService;
  readonly #logger: Logger;
  readonly #warnedOf = new Set<string>();
  #logged: ReadonlySet<string> = new Set();

  constructor(service: MembershipService, logger: Logger) {
    this.#service = service;
    this.#logger = logger;
  }

  /** Records the current members without logging them, so that a restart does not report them as new. */
  begin(): void {
    this.#logged = originsOf(this.#service);
  }

  /** Logs the membership changes since the previous call. */
  logChanges(): void {
    const before = this.#logged;
    const after = originsOf(this.#service);
    this.#logged = after;
    const renamed = new Set([...before].map((origin) => this.#service.currentOrigin(origin)));
    for (const origin of after) {
      if (before.has(origin) || renamed.has(origin)) continue;
      this.#logger.info({ event: "member_joined", origin }, `${origin} joined the cluster`);
    }
    for (const origin of before) {
      const now = this.#service.currentOrigin(origin);
      if (after.has(now) && now !== origin) {
        this.#logger.info({ event: "member_renamed", origin: now, from: origin }, `${origin} was renamed to ${now}`);
      } else if (!after.has(origin))
        this.#logger.info({ event: "member_left", origin }, `${origin} is no longer a member`);
    }
  }

  /** Warns once about a partner table that the operator has to remove from the configuration file. */
  warnOfTable({ origin: { text: origin }, certificates }: PartnerConfig, isVoid: boolean): void {
    const isPinned = (der: Uint8Array): boolean => certificates.some((one) => Buffer.compare(one, der) === 0);
    const site = this.#service.sites.find((member) => member.certificates.some(isPinned));
    if (this.#warnedOf.has(origin) || !(site || isVoid)) return;
    this.#warnedOf.add(origin);
    const remedy = "remove its table from server.toml";
    if (site)
      this.#logger.warn(
        { event: "site_configured", origin },
        `${origin} is configured with the certificate of the site ${site.origin}, so neither can connect; ${remedy}`,
      );
    else
      this.#logger.warn(
        { event: "removed_partner_configured", origin },
        `${origin} was removed from the cluster and is no longer a partner; ${remedy}`,
      );
  }
}

const originsOf = (service: MembershipService): ReadonlySet<string> => new Set(service.memberOrigins());

import type { Clock, LinkState, Replica } from "@concordat/replica";
import { awaitsSiteCopy, type RouteFault, type RouteReports, routeReportsOf } from "@concordat/replica/internal";
import { siteAreasOf } from "@concordat/replica/sync";
import { shellCommand } from "@concordat/storage/operating-system";
import type { Holdup } from "./exactly-once/turns/holdup.js";
import { loginsByRequest } from "./login/jwt-rights.js";
import type { RefusalReason } from "./login/refusal.js";
import { SyncProblem } from "./request/sync-problem.js";
import type { UserRights } from "./request/user-rights.js";

/** How long a fault is reported after its last refusal. Devices retry much more often. */
const LASTS_MS = 600_000;

/** Every user may have an area of their own, so the number of causes needs a limit. The oldest cause is forgotten. */
const CAUSES_MAX = 32;

/** A connected device advances sooner than this, even if it first has to wait for replication. */
const HOLDUP_WARNING_MICROS = 45_000_000;

const SUPPLYING_STATES: readonly LinkState[] = ["in-sync", "catching-up", "refreshing"];

const ACCESSES = ["reads", "writes"] as const;

type Description = Omit<RouteFault, "severity">;

const explain = (cause: string, remedy: Description["remedy"]): Description => ({
  message: `This node refuses devices, because ${cause}.`,
  remedy,
});

const FIX_RULES = "correct this node's rules for rights, or the user's claims at the issuer";

/** The refusals that a wrong setting can cause. A request without a genuine token can cause only the last. */
const SUSPECTED: Readonly<Partial<Record<RefusalReason | SyncProblem["code"], Description>>> = {
  issuer: explain("their tokens name another issuer", "correct this node's issuer setting"),
  audience: explain("their tokens are for another audience", "correct this node's audience setting"),
  token_type: explain("their tokens are not access tokens", "make the page send its access token"),
  no_user: explain("their tokens lack the claim that names the user", "correct this node's user claim"),
  no_rule: explain("no rule gives their users any rights", FIX_RULES),
  unreadable_claim: explain("a rule cannot read a claim of their tokens", FIX_RULES),
  wrong_user: explain("it knows their users by other IDs", "make the page and this node use the same user ID"),
  wrong_database: explain(
    "they have synced with another database",
    "start this node with its former data directory, or restore a backup. If you have replaced the database on purpose, call switchDatabase() on each device",
  ),
  server_error: explain("the sync route fails", "correct the error that this node's log shows"),
};

/**
 * Tells the operator when a route refuses devices because of the node's own set-up, and when devices wait for the
 * resends of another device. It warns once for each cause.
 */
export class RouteHealth {
  readonly #reports: RouteReports;
  /** The user who was last refused for each cause, until that user is admitted. */
  readonly #usersByCause = new Map<string, string>();
  #servedAtMs = Number.NEGATIVE_INFINITY;
  #hasWarnedOfHoldup = false;

  constructor(
    private readonly replica: Replica,
    private readonly clock: Clock,
    private readonly onWarning: (message: string) => void,
    private readonly findHoldup: () => Holdup | undefined,
  ) {
    this.#reports = routeReportsOf(replica);
  }

  /** A site (a partial replica) would report any other area as empty, and would reject the queued writes to it. */
  expectWithinSite(rights: UserRights): void {
    if (awaitsSiteCopy(this.replica)) {
      // The status has its own condition for this state.
      this.#report(
        "joining",
        explain("it has not copied its areas", "let the join finish, or repeat it"),
        () => undefined,
      );
      throw new SyncProblem("server_busy", "This site has not finished joining its cluster. Try again later.");
    }
    const lacking = this.#findLacking(rights);
    if (lacking === undefined) {
      for (const [cause, user] of this.#usersByCause) if (user === rights.user) this.#usersByCause.delete(cause);
      return;
    }
    const { access, area } = lacking;
    const cause = `a user ${access} the area ${JSON.stringify(area)}, but this site does not`;
    this.#usersByCause.set(cause, rights.user);
    this.#report(cause, explain(cause, this.#commandToGrant(rights)), () =>
      this.#usersByCause.has(cause) && this.#findLacking(rights) ? "degraded" : undefined,
    );
    throw new SyncProblem(
      "wrong_site",
      `This user ${access} the area "${area}", but this site does not. Connect to a full node.`,
    );
  }

  /** Records how a request has ended. */
  observe(request: Request, problem?: SyncProblem & { readonly reason?: RefusalReason }): void {
    this.#reports.login = loginsByRequest().get(request) ?? this.#reports.login;
    this.#reportHoldup();
    const nowMs = this.clock.monotonicMs();
    if (problem === undefined) {
      this.#servedAtMs = nowMs;
      return;
    }
    if (problem.reason) this.#reports.metrics?.observeSyncRefusal(problem.reason);
    const cause = problem.reason ?? problem.code;
    const description = SUSPECTED[cause];
    // While other devices are being served, the mistake is more likely to be this user's.
    if (description)
      this.#report(cause, description, () => (this.#servedAtMs > nowMs - LASTS_MS ? "note" : "degraded"));
  }

  observeRejection(code: string): void {
    this.#reports.metrics?.observeSyncRejection(code);
  }

  #reportHoldup(): void {
    const holdup = this.findHoldup();
    const isLasting = holdup !== undefined && holdup.lastedMicros >= HOLDUP_WARNING_MICROS;
    if (isLasting && !this.#hasWarnedOfHoldup) {
      const { message, remedy } = this.#describe(holdup);
      this.onWarning(`createSync: ${message} To end the wait, ${remedy}.`);
    }
    this.#hasWarnedOfHoldup = isLasting;
    if (holdup === undefined) return;
    this.#reports.faultsByCause.set("holdup", () => {
      const current = this.findHoldup();
      return current && this.#describe(current);
    });
  }

  #describe(holdup: Holdup): RouteFault {
    const suppliers = this.replica.status().partners.filter(({ site, state }) => !site && state !== "supply-only");
    const isCutOff = suppliers.length > 0 && suppliers.every(({ state }) => !SUPPLYING_STATES.includes(state));
    if (!holdup.awaitsAbsent || !isCutOff) return describeHoldup(holdup);
    return describeMissingSupplier(holdup, siteAreasOf(this.replica) ? "its hub" : "its partners");
  }

  #findLacking(rights: UserRights): { readonly access: string; readonly area: string } | undefined {
    const site = siteAreasOf(this.replica);
    for (const access of ACCESSES) {
      const area = site && rights.areas(access).find((one) => !site[access].includes(one));
      if (area !== undefined) return { access, area };
    }
    return undefined;
  }

  #commandToGrant(rights: UserRights): readonly string[] {
    const options = ACCESSES.flatMap((access) => {
      const held = siteAreasOf(this.replica)?.[access] ?? [];
      // A site must read every area that it writes.
      const needed = new Set([...held, ...rights.areas(access), ...rights.areas("writes")]);
      return needed.size > held.length ? [`--${access}`, [...needed].join()] : [];
    });
    return ["members", "areas", this.#reports.memberName ?? "SITE", ...options];
  }

  #report(cause: string, description: Description, judge: () => RouteFault["severity"] | undefined): void {
    const { faultsByCause } = this.#reports;
    const isNew = !faultsByCause.delete(cause);
    const untilMs = this.clock.monotonicMs() + LASTS_MS;
    faultsByCause.set(cause, () => {
      const severity = this.clock.monotonicMs() < untilMs ? judge() : undefined;
      return severity && { ...description, severity };
    });
    const [oldest = ""] = faultsByCause.keys();
    if (faultsByCause.size > CAUSES_MAX) for (const map of [faultsByCause, this.#usersByCause]) map.delete(oldest);
    // `onError` has already received a server error.
    if (isNew && cause !== "server_error") this.onWarning(`createSync: ${formatWarning(description)}`);
  }
}

const describeHoldup = ({ awaitsAbsent, user }: Holdup): RouteFault => {
  const name = JSON.stringify(user);
  const cause = awaitsAbsent
    ? `A write of the user ${name} needs data from a device that has not reconnected, and later writes wait for it.`
    : `The other devices are waiting for a device of the user ${name}, whose write comes next.`;
  return {
    code: "devices-waiting",
    severity: "note",
    message: `Devices are resending writes that this node has lost. ${cause}`,
    remedy: awaitsAbsent
      ? "bring all devices online, and let their users sign in"
      : `keep the devices of the user ${name} online`,
  };
};

/** The node cannot know who has the missing data. An entry that was created elsewhere can come only by replication. */
const describeMissingSupplier = ({ user }: Holdup, supplier: string): RouteFault => ({
  code: "devices-waiting",
  severity: "note",
  message:
    `Devices are resending writes that this node has lost. A write of the user ${JSON.stringify(user)} needs data that ` +
    `this node lacks, and this node cannot pull from ${supplier}. The data may be there, or on a device that has not reconnected.`,
  remedy:
    `reconnect this node to ${supplier}, and bring all devices online. If a write is rejected meanwhile, its user ` +
    "should keep the item, and retry it once this node has caught up",
});

const formatWarning = ({ message, remedy }: Description): string =>
  typeof remedy === "string"
    ? `${message} To serve them, ${remedy}.`
    : `${message} To serve them, run this command on an administrator: ${shellCommand("concordat", ...remedy)}`;

import type { Overview, ReloadAnswer } from "@concordat/cli";
import type {
  AreasAnswer,
  BackupsAnswer,
  CreatedTokenAnswer,
  InviteAnswer,
  RefreshLine,
  RenewalAnswer,
  RevokedTokenAnswer,
  RuleAnswer,
  RuleRequest,
  TokenJson,
  TokenRequest,
  TokensAnswer,
} from "@concordat/daemon";
import type { InviteRequest } from "../model/invitation.js";
import type { RefreshRequest } from "../model/refresh-decision.js";
import type { AreaChange } from "../model/site-areas.js";
import { jsonLines } from "./json-lines.js";
import { answer, json, post } from "./request.js";

export type MemberAct = "approve" | "promote" | "remove" | "retire";

/**
 * The requests that the web UI sends to the node. Each method rejects with a `DaemonProblem`, or with the abort reason
 * of its signal.
 */
export interface Daemon {
  overview(signal?: AbortSignal): Promise<Overview>;
  reload(options: { readonly dryRun: boolean }): Promise<ReloadAnswer>;
  renewCertificate(): Promise<RenewalAnswer>;
  pause(origin: string): Promise<void>;
  resume(origin: string): Promise<void>;
  invite(request: InviteRequest): Promise<InviteAnswer>;
  revokeInvitation(id: string): Promise<void>;
  changeMember(act: MemberAct, name: string): Promise<void>;
  renameMember(name: string, origin: string): Promise<void>;
  /** Lists the areas that entries or sites use. This makes the node scan all entries. */
  areas(signal: AbortSignal): Promise<AreasAnswer>;
  changeAreas(name: string, change: AreaChange): Promise<void>;
  /** Sets how often a site is expected to connect. With 0, the site may stay offline indefinitely. */
  expectEvery(name: string, expectEveryMs: number): Promise<void>;
  backups(signal: AbortSignal): Promise<BackupsAnswer>;
  /** Makes a backup in the node's backup directory. */
  backUp(): Promise<BackupsAnswer>;
  tokens(signal?: AbortSignal): Promise<TokensAnswer>;
  createToken(request: TokenRequest): Promise<CreatedTokenAnswer>;
  revokeToken(token: TokenJson): Promise<RevokedTokenAnswer>;
  /** Checks the rules against the existing entries, and applies them unless `isDry` is true. */
  changeRules(request: RuleRequest, isDry: boolean): Promise<RuleAnswer>;
  /** Runs a refresh and calls `onLine` for each line of the response. An aborted refresh changes nothing. */
  refresh(request: RefreshRequest, onLine: (line: RefreshLine) => void, signal: AbortSignal): Promise<void>;
}

export const httpDaemon: Daemon = {
  overview: (signal) => json("api/overview", signal ? { signal } : {}),
  reload: ({ dryRun }) => json(`api/reload?dry-run=${dryRun}`, post()),
  renewCertificate: () => json("api/v1/admin/renew-certificate", post({ now: false })),
  pause: async (origin) => {
    await json("api/v1/admin/pause", post({ origin }));
  },
  resume: async (origin) => {
    await json("api/v1/admin/resume", post({ origin }));
  },
  invite: (request) => json("api/v1/admin/invitations", post(request)),
  revokeInvitation: async (id) => {
    await json(`api/v1/admin/invitations/${encodeURIComponent(id)}`, { method: "DELETE" });
  },
  changeMember: async (act, name) => {
    await json(`api/v1/admin/members/${act}`, post({ name }));
  },
  renameMember: async (name, origin) => {
    await json("api/v1/admin/members/rename", post({ name, origin }));
  },
  areas: (signal) => json("api/v1/admin/areas", { signal }),
  changeAreas: async (name, change) => {
    await json("api/v1/admin/members/areas", post({ name, ...change }));
  },
  expectEvery: async (name, expectEveryMs) => {
    await json("api/v1/admin/members/set", post({ names: [name], expectEveryMs }));
  },
  backups: (signal) => json("api/v1/admin/backups", { signal }),
  backUp: () => json("api/v1/admin/backups", post()),
  tokens: (signal) => json("api/v1/admin/tokens", signal ? { signal } : {}),
  createToken: (request) => json("api/v1/admin/tokens", post(request)),
  revokeToken: ({ name, everywhere }) =>
    json(`api/v1/admin/tokens/${encodeURIComponent(name)}${everywhere ? "?everywhere=true" : ""}`, {
      method: "DELETE",
    }),
  changeRules: (request, isDry) => json(`api/v1/admin/rules?dry-run=${isDry}`, post(request)),
  refresh: async (request, onLine, signal) => {
    const { body } = await answer("api/v1/admin/refresh", { ...post(request), signal });
    if (body) for await (const line of jsonLines<RefreshLine>(body)) onLine(line);
  },
};

/** Returns a client that calls `onWrite` after each request that has changed the cluster or its settings. */
export const reportingWrites = (daemon: Daemon, onWrite: () => void): Daemon => {
  const reporting =
    <Args extends readonly unknown[], Answer>(send: (...args: Args) => Promise<Answer>) =>
    async (...args: Args): Promise<Answer> => {
      const answer = await send(...args);
      onWrite();
      return answer;
    };
  return {
    ...daemon,
    reload: (options) => (options.dryRun ? daemon.reload : reporting(daemon.reload))(options),
    changeRules: (request, isDry) => (isDry ? daemon.changeRules : reporting(daemon.changeRules))(request, isDry),
    renewCertificate: reporting(daemon.renewCertificate),
    pause: reporting(daemon.pause),
    resume: reporting(daemon.resume),
    invite: reporting(daemon.invite),
    revokeInvitation: reporting(daemon.revokeInvitation),
    changeMember: reporting(daemon.changeMember),
    renameMember: reporting(daemon.renameMember),
    changeAreas: reporting(daemon.changeAreas),
    expectEvery: reporting(daemon.expectEvery),
    createToken: reporting(daemon.createToken),
    revokeToken: reporting(daemon.revokeToken),
    refresh: reporting(daemon.refresh),
  };
};

/** Returns the URL of a file in the node's backup directory. Without a name, the URL streams a new backup. */
export const backupAddress = (name?: string): string =>
  name === undefined ? "api/backup" : `api/backup?${new URLSearchParams({ name })}`;

/** Exchanges the one-time token from the link for a session. Returns whether the token was valid. */
export const exchangeToken = async (token: string): Promise<boolean> => {
  const response = await fetch("session", { method: "POST", body: token });
  return response.ok;
};

import { type InviteOptions, MembershipError, type SeenMember } from "@concordat/membership";
import type { Replica } from "@concordat/replica";
import { inviteNode } from "../membership/invite-node.js";
import { type JoinOptions, type JoinOutcome, type JoinProgress, joinTopology } from "../membership/join-topology.js";
import type { NodeMembership } from "../membership/node-membership.js";
import { inCalls, withCalls } from "./in-calls.js";
import { callerOrigin } from "./served-partner.js";

export interface JoinMembersOptions extends Omit<JoinOptions, "token"> {
  readonly onProgress?: ((progress: JoinProgress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The members of a topology. Every method throws a `MembershipError` whose message names the remedy. */
export interface ReplicaMembers {
  /** In the order in which they joined. Empty for a replica that has neither invited nor joined. */
  list(): readonly SeenMember[];
  /**
   * Creates a secret token with which one more node can join, here or with `concordat join`. It works once, within an
   * hour. With `reads`, that node becomes a site, which holds only the entries of those areas.
   */
  invite(options?: InviteOptions): Promise<string>;
  /**
   * Joins the topology that `token` is for, and takes its content. Call it again after an interruption. A replica with
   * content of its own has to say what becomes of it, by `keepLocalChanges` or `discardLocalChanges`.
   */
  join(token: string, options?: JoinMembersOptions): Promise<JoinOutcome>;
  /** Ends a membership forever. Also works for a dead node, and for this one. */
  remove(origin: string): Promise<void>;
  /** Gives a site other areas while it runs. It takes a new copy, and hands in all that it has written. */
  setAreas(name: string, areas: Pick<InviteOptions, "reads" | "writes" | "gives">): Promise<void>;
  /** Makes a member an administrator. */
  promote(origin: string): Promise<void>;
  /**
   * Changes the origin of another member. The new origin has to lead to that node. For this node, change the `origin`
   * option of `serve`.
   */
  rename(origin: string, newOrigin: string): Promise<void>;
  /** Makes this node an administrator if none is left. Every other node accepts this only after `approve` there. */
  recover(): Promise<void>;
  /** Admits a node whose invitation requires approval, or recognizes a member that has called `recover`. */
  approve(origin: string): Promise<void>;
}

export const membersOf = ({ service }: NodeMembership, replica: Replica): ReplicaMembers => ({
  list: () => service.members,
  invite: async ({ name, ...options } = {}) => {
    const named = name === undefined ? options : { ...options, name: callerOrigin(name).text };
    return (await inCalls(() => inviteNode(service, replica, named))).token;
  },
  join: (token, { onProgress = () => undefined, signal = NEVER, ...options } = {}) =>
    inCalls(async () => joined(await joinTopology(service, replica, { token, ...options }, { onProgress, signal }))),
  remove: (origin) => inCalls(() => service.remove(origin)),
  setAreas: (name, areas) => inCalls(() => service.setAreas(name, areas)),
  promote: (origin) => inCalls(() => service.promote(origin)),
  rename: (origin, newOrigin) => inCalls(() => service.rename(origin, newOrigin)),
  recover: () => inCalls(() => service.recover()),
  approve: (origin) => inCalls(() => service.approve(origin)),
});

const NEVER = new AbortController().signal;

/** @throws MembershipError `join_refused` for an outcome without the content of the topology. */
const joined = (outcome: JoinOutcome): JoinOutcome => {
  switch (outcome.kind) {
    case "joined":
      return outcome.missing === undefined ? outcome : { ...outcome, missing: withCalls(outcome.missing) };
    case "has-content":
      throw notJoined(
        `it has content of its own, ${outcome.entries} ${outcome.entries === 1 ? "entry" : "entries"}`,
        outcome.isForSite,
      );
    case "would-discard":
      throw notJoined("it has changes that the others lack");
    default:
      throw new MembershipError("join_refused", `this replica has not joined: ${outcome.reason}; ${outcome.remedy}`);
  }
};

const notJoined = (reason: string, isForSite = false): MembershipError =>
  new MembershipError(
    "join_refused",
    `this replica has not joined, since ${reason}: join with ${isForSite ? "" : "{ keepLocalChanges: true } to merge them, or with "}{ discardLocalChanges: true } to replace them`,
  );

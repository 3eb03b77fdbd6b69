import type { NodeStatus } from "@concordat/daemon";

export interface StateChange {
  /** A partner's origin, or `node` for this node. */
  readonly of: string;
  /** The previous state, or `undefined` for a new partner. */
  readonly from: string | undefined;
  /** The new state, or `undefined` for a removed partner. */
  readonly to: string | undefined;
  readonly message: string;
  readonly remedy: string | undefined;
}

export type Seen = NodeStatus | { readonly stopped: string };

/**
 * Returns the state changes between `before` and `after`. If `before` is undefined, every state is reported as changed.
 */
export const stateChanges = (before: Seen | undefined, after: Seen): StateChange[] => {
  const old = statesOf(before);
  const now = statesOf(after);
  const changed = [...now].filter(([of, { to }]) => old.get(of)?.to !== to);
  const gone = "stopped" in after ? [] : [...old].filter(([of]) => !now.has(of));
  return [
    ...changed.map(([, state]) => ({ ...state, from: old.get(state.of)?.to })),
    ...gone.map(([of, { to }]) => ({
      of,
      from: to,
      to: undefined,
      message: "No longer a partner.",
      remedy: undefined,
    })),
  ];
};

const statesOf = (seen: Seen | undefined): Map<string, Omit<StateChange, "from">> => {
  if (seen === undefined) return new Map();
  if ("stopped" in seen)
    return new Map([[NODE, { of: NODE, to: "stopped", message: seen.stopped, remedy: undefined }]]);
  const node = { of: NODE, to: seen.health, message: seen.verdict, remedy: undefined };
  const partners = seen.partners.map(({ origin, state, message, remedy }) => ({
    of: origin,
    to: state,
    message,
    remedy,
  }));
  return new Map([node, ...partners].map((state) => [state.of, state]));
};

const NODE = "node";

import type { Unsynced } from "../disk/simulated-storage.js";
import type { HostileFrame } from "../network/hostile-frame.js";
import type { Way } from "../network/way.js";

/**
 * One action of a run, in milliseconds from its beginning. A run is a list of actions, and any of them may be left out.
 */
export type Action = { readonly atMs: number } & ActionKind;

/** `node`, `from` and `to` are indexes of nodes, modulo the number of nodes. */
export type ActionKind =
  /** One call of the workload. */
  | { readonly kind: "write"; readonly node: number; readonly seed: number }
  /**
   * Ends the process at its `afterEffects`-th effect from now on disk or network, or at its `afterEffects`-th commit.
   */
  | {
      readonly kind: "crash";
      readonly node: number;
      readonly inThe: "middle" | "commit";
      readonly afterEffects: number;
      readonly downMs: number;
      readonly unsynced: Unsynced;
      /** Partners receive no reset, as after a power loss. */
      readonly isSilent: boolean;
    }
  | { readonly kind: "restart"; readonly node: number; readonly downMs: number }
  /** The node is down for longer than `changelog_max_age`. */
  | { readonly kind: "outage"; readonly node: number; readonly downMs: number }
  | {
      readonly kind: "partition";
      readonly side: readonly number[];
      readonly ms: number;
      readonly way: "both" | "out" | "in";
    }
  | {
      readonly kind: "cut" | "stall";
      readonly from: number;
      readonly to: number;
      readonly way: Way;
      readonly afterBytes: number;
    }
  | { readonly kind: "slow"; readonly from: number; readonly to: number; readonly extraMs: number; readonly ms: number }
  | { readonly kind: "duplicate"; readonly from: number; readonly to: number }
  | {
      readonly kind: "hostile";
      readonly from: number;
      readonly to: number;
      readonly way: Way;
      readonly frame: HostileFrame;
    }
  | { readonly kind: "disk-full"; readonly node: number; readonly ms: number }
  | { readonly kind: "read-error"; readonly node: number; readonly reads: number }
  | { readonly kind: "write-error"; readonly node: number }
  | { readonly kind: "clock-jump"; readonly node: number; readonly ms: number }
  /** Seconds shown for each second that passes; 0 stops the clock. */
  | { readonly kind: "clock-rate"; readonly node: number; readonly rate: number }
  | { readonly kind: "clock-right"; readonly node: number }
  | { readonly kind: "photograph"; readonly node: number }
  /**
   * The machine is lost at its `afterEffects`-th effect from now. Its operator restores the `age`-th last disk image.
   * Changes that only this node had are lost.
   */
  | {
      readonly kind: "restore";
      readonly node: number;
      readonly age: number;
      readonly downMs: number;
      readonly afterEffects: number;
    }
  /** The disk goes back to the `age`-th last image, and the node does not know. */
  | {
      readonly kind: "roll-back";
      readonly node: number;
      readonly age: number;
      readonly downMs: number;
      /**
       * What happens to the machine's memory. It is `erased` by a reboot (the default), `kept` if only the files are
       * replaced, or `restored` from the same snapshot. Only the last case forks the node's history.
       */
      readonly memory?: "erased" | "kept" | "restored";
    }
  /** An operator refreshes the node from a partner and discards changes that only the node has. */
  | { readonly kind: "refresh"; readonly node: number; readonly from: number }
  /** An operator refreshes the node from a partner, unless changes would be lost. */
  | { readonly kind: "refresh-asking"; readonly node: number; readonly from: number }
  /** An operator makes a backup of the running replica. */
  | { readonly kind: "backup"; readonly node: number }
  /**
   * An operator restores the `age`-th last backup to the running replica. With `isAsking`, only if no changes are lost.
   */
  | { readonly kind: "restore-backup"; readonly node: number; readonly age: number; readonly isAsking?: true }
  /** The machine is lost. The node starts with an empty disk and founds a new domain. */
  | { readonly kind: "empty-disk"; readonly node: number; readonly downMs: number }
  /** An operator joins a node with a domain of its own to a partner's domain, and keeps the entries of both. */
  | { readonly kind: "merge-domains"; readonly node: number; readonly from: number }
  /** An operator recovers discarded entries of all running nodes, `times` in a row. */
  | { readonly kind: "recover"; readonly node: number; readonly times: number }
  /** Brings the `entry`-th deleted entry back under its uuid, modulo their number. */
  | { readonly kind: "bring-back"; readonly node: number; readonly entry: number }
  /** Deletes the `entry`-th visible entry, modulo their number. */
  | { readonly kind: "delete"; readonly node: number; readonly entry: number }
  /**
   * Adds to an attribute whose merge kind the next schema changes. A node with the old schema writes the whole
   * attribute.
   */
  | { readonly kind: "add"; readonly node: number; readonly entry: number; readonly seed: number }
  /** Adds large elements to an entry. Two nodes that do this apart exceed the size limit together. */
  | { readonly kind: "fill"; readonly node: number; readonly entry: number; readonly seed: number }
  /** Removes an element from the largest entry, or deletes the entry. The size limit never refuses this. */
  | { readonly kind: "shrink"; readonly node: number; readonly isDeletion: boolean }
  /** A program starts to copy the node's entries by following its changes, across restarts of either. */
  | { readonly kind: "follow"; readonly node: number }
  /** That program stops for a while. */
  | { readonly kind: "leave-feed"; readonly node: number; readonly ms: number }
  /** A program reads an entry, changes it, and writes back all of it. */
  | { readonly kind: "write-back"; readonly node: number; readonly seed: number }
  /** Somebody settles a conflict that the node lists. */
  | { readonly kind: "settle"; readonly node: number; readonly seed: number }
  /** An operator imports a list, of which some cells have changed. */
  | { readonly kind: "import-list"; readonly node: number; readonly seed: number }
  /** An operator exports a table, edits one cell, and imports it a little later. */
  | { readonly kind: "import-export"; readonly node: number; readonly seed: number }
  /** An operator takes back one of the node's imports. */
  | { readonly kind: "undo-import"; readonly node: number; readonly seed: number }
  /** A copy of the disk starts as another node. */
  | { readonly kind: "clone"; readonly node: number; readonly memory?: "restored" }
  | { readonly kind: "partner-removed"; readonly edge: number; readonly ms: number }
  | { readonly kind: "partner-added"; readonly from: number; readonly to: number }
  /** The node has a new certificate and reconnects to all partners. */
  | { readonly kind: "renew"; readonly node: number }
  /** The node changes to the next schema, or back. */
  | { readonly kind: "schema"; readonly node: number; readonly isNext: boolean }
  /** An operator gives a site other areas. Each full node hears of the change after its own delay. */
  | { readonly kind: "site-rights"; readonly node: number; readonly seed: number }
  | { readonly kind: "pull-now" | "purge" | "verify" | "compare"; readonly node: number }
  /** All faults end and all nodes become equal before the run continues. */
  | { readonly kind: "heal" };

export type ActionOf<Kind extends ActionKind["kind"]> = ActionKind & { readonly kind: Kind };

/** @deprecated Its name is `ActionKind`. */
export type Deed = ActionKind;

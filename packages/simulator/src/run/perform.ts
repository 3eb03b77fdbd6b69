import { outcomeOf } from "@concordat/replica/internal";
import type { SimulatedNode } from "../node/simulated-node.js";
import type { ActionKind, ActionOf } from "../schedule/action.js";
import { clone, fillDisk, rebuild, restore, rollBack, stallDisk } from "./actions/disks.js";
import { follow, leaveFeed } from "./actions/followers.js";
import { importExport, importList, undoRandomImport } from "./actions/imports.js";
import { addPartner, duplicate, partition, removePartner, renew, slow } from "./actions/links.js";
import { changeSchema, compare, crash, outage, refresh, restart, verify, watched, write } from "./actions/nodes.js";
import {
  addOrWrite,
  backUp,
  bringEntryBack,
  deleteEntry,
  emptyDisk,
  mergeDomains,
  restoreOld,
  writeBack,
  writeEntry,
} from "./actions/people.js";
import { recover } from "./actions/recoveries.js";
import { editProduct, makeMistake, revert } from "./actions/reverts.js";
import { settle } from "./actions/settlements.js";
import {
  changeRights,
  changeSiteSchema,
  deleteItem,
  expectNoLeak,
  importStock,
  resolveAtSites,
  undoStockImport,
  writeItem,
} from "./actions/sites.js";
import { fill, shrink } from "./actions/sizes.js";
import type { World } from "./world.js";

/** Performs an action at `node`. Returns `false` if the current state does not allow it. */
type Perform<Kind extends ActionKind["kind"]> = (world: World, node: SimulatedNode, action: ActionOf<Kind>) => unknown;

/** Ordinary clock jumps are shorter than this. */
const MONTH_MS = 28 * 24 * 3_600_000;

const ambush: Perform<"cut" | "stall" | "hostile"> = ({ network }, _, action) =>
  network.ambush(action.from, action.to, action);

const jumpClock: Perform<"clock-jump"> = (world, { clock }, { ms }) => {
  clock.jump(ms);
  world.count(ms > MONTH_MS ? "clock-wrong-once" : ms > 0 ? "clock-jump-ahead" : "clock-jump-back");
};

const runClock: Perform<"clock-rate"> = (world, { clock }, { rate }) => {
  clock.runAt(rate);
  world.count(rate === 0 ? "clock-stopped" : "clock-drift");
};

const ACTIONS: { readonly [Kind in ActionKind["kind"]]: Perform<Kind> } = {
  write,
  crash,
  restart,
  outage,
  partition,
  cut: ambush,
  stall: ambush,
  hostile: ambush,
  slow,
  duplicate,
  "disk-full": fillDisk,
  "disk-stall": stallDisk,
  "read-error": (_, { faults }, { reads }) => {
    faults.readsFailing += reads;
  },
  "write-error": (_, { faults }) => {
    faults.nextCommitFails = true;
  },
  "clock-jump": jumpClock,
  "clock-rate": runClock,
  "clock-right": (_, { clock }) => clock.putRight(),
  photograph: (_, node) => node.photograph(),
  restore,
  "roll-back": rollBack,
  refresh,
  "refresh-asking": refresh,
  backup: backUp,
  "restore-backup": restoreOld,
  "empty-disk": emptyDisk,
  "merge-domains": mergeDomains,
  recover,
  delete: deleteEntry,
  "write-entry": writeEntry,
  "bring-back": bringEntryBack,
  add: addOrWrite,
  fill,
  shrink,
  settle,
  "import-list": importList,
  "import-export": importExport,
  "undo-import": undoRandomImport,
  "edit-product": editProduct,
  mistake: makeMistake,
  revert,
  follow,
  "leave-feed": leaveFeed,
  "write-back": writeBack,
  clone,
  "partner-removed": removePartner,
  "partner-added": addPartner,
  renew,
  schema: changeSchema,
  "site-rights": changeRights,
  "site-retired": changeRights,
  rebuild,
  incident: () => false,
  "pull-now": (_, { replica }) => replica?.pullNow(),
  purge: (world, node) => watched(world, node, "purge", ({ replica }) => replica && outcomeOf(replica.purge())),
  heal: () => false,
  verify,
  compare,
};

/** In a run with sites, these actions override the default actions with the same names. */
const SITE_ACTIONS: Partial<typeof ACTIONS> = {
  schema: changeSiteSchema,
  delete: deleteItem,
  "write-entry": writeItem,
  settle: resolveAtSites,
  "import-list": importStock,
  "import-export": importStock,
  "undo-import": undoStockImport,
  "write-back": (world, node, action) => write(world, node, { ...action, kind: "write" }),
  compare: expectNoLeak,
};

/** Performs an action if the current state allows it. Returns whether it did. */
export const perform = (world: World, action: ActionKind): boolean => {
  const node = world.node("node" in action ? action.node : "from" in action ? action.from : 0);
  const own = world.siteWrites && SITE_ACTIONS[action.kind];
  return ((own ?? ACTIONS[action.kind]) as Perform<ActionKind["kind"]>)(world, node, action) !== false;
};

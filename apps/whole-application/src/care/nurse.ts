import { check, checkEqual } from "../model/violation.js";
import { codeOf } from "../steps/write-transaction.js";
import { Connections } from "../team/connections.js";
import type { RunContext } from "../world/run-context.js";
import { PATIENT, VISIT, WOUND } from "../world/schema.js";
import { Tablet } from "../world/tablet.js";
import type { NetworkFault, RequestWatcher } from "../world/tablet-network.js";
import type { TestNode } from "../world/test-node.js";
import { type CareEntry, coveredBy, describeWard, nurseRights, readWard } from "./ward.js";

const FAULTS: readonly (NetworkFault | undefined)[] = [undefined, undefined, "lose-response", "lose-request"];

/** A user whose rule selects her patients, with her device and her work. */
export class Nurse {
  readonly tablet: Tablet;
  readonly #connections: Connections;
  /** The latest report of each visit that she has created. Nobody else writes those reports. */
  readonly #reports = new Map<string, string>();
  /** The entry of each note that she has written. */
  readonly #notes = new Map<string, string>();
  /** The contents of her photos, by entry. */
  readonly #photos = new Map<string, string>();
  /** The responses since the last check. */
  #heard = "";

  constructor(
    private readonly run: RunContext,
    readonly name: string,
    readonly node: TestNode,
    area: string,
  ) {
    run.teamRights.set(name, nurseRights(name, area, run.nowMs));
    const watcher: RequestWatcher = {
      watch: (_node, _request, send) => send(),
      checkReply: (_node, _request, { body }) => {
        this.#heard += Buffer.from(body).toString();
      },
    };
    const rights = { reads: [area], writes: [area], kinds: [PATIENT, VISIT, WOUND] };
    this.tablet = new Tablet(run, { user: name, rights, server: node, watcherOf: () => watcher });
    this.tablet.network.pageBytes = run.has("pages") ? 600 : undefined;
    this.#connections = new Connections(run, node);
  }

  /** Makes one write to an entry on the device, which may no longer be hers. */
  async work(): Promise<void> {
    const [{ run }, { kinds }] = [this, this.tablet];
    const entry = run.chance.pickByUuid(await readWard(kinds));
    if (entry === undefined) return;
    const [{ kind, uuid }, marker] = [entry, run.nextMarker()];
    run.log(() => `${this.name} writes ${marker} for the ${kind} ${uuid}`);
    if (!coveredBy(this.name, await readWard(this.node.kinds)).some((one) => one.uuid === uuid))
      run.events.add("care: offline writes to entries that the rule does not cover");
    if (kind === PATIENT && run.chance.is(0.6))
      this.#reports.set(await kinds[VISIT].create({ patient: uuid, report: marker }), marker);
    else if (kind === VISIT && run.chance.is(0.4)) {
      const [wound, content] = [await kinds[WOUND].create({ visit: uuid }), JSON.stringify(marker)];
      await kinds[WOUND].putFile(wound, "image", new File([content], marker));
      this.#photos.set(wound, content);
    } else if (this.#reports.has(uuid) && run.chance.is(0.6)) {
      await kinds[VISIT].modify(uuid, { report: marker });
      this.#reports.set(uuid, marker);
    } else {
      await kinds[kind].modify(uuid, { notes: { set: { [marker]: this.name } } });
      this.#notes.set(marker, uuid);
    }
  }

  /** Syncs once, checks what the device has received, and returns whether the sync has succeeded. */
  async sync(hasFaults = false): Promise<boolean> {
    const { name, node, run, tablet } = this;
    const faults = hasFaults ? Array.from({ length: 3 }, () => run.chance.pick(FAULTS)) : [];
    run.log(() => `${name} syncs with ${node.name}${hasFaults ? `, with ${faults.join()}` : ""}`);
    const failure = await this.#connections.syncOnce(tablet, faults);
    const ward = await readWard(node.kinds);
    const covered = coveredBy(name, ward);
    this.#checkResponses(ward.filter((entry) => !covered.includes(entry)));
    if (failure !== undefined) {
      if (!hasFaults && codeOf(failure) !== "server_busy") throw failure;
      run.log(() => `  which fails with ${codeOf(failure)}`);
      return false;
    }
    const held = describeWard(await readWard(tablet.kinds));
    checkEqual(held, describeWard(covered), "a device differs from its rule", () => name);
    run.events.add(`care: syncs of a nurse with ${covered.length === ward.length ? "all" : "only some"} entries`);
    return true;
  }

  /** Checks that a node has all of her work. */
  async checkArrival(node: TestNode): Promise<void> {
    const byUuid = new Map((await readWard(node.kinds)).map(({ attributes, uuid }) => [uuid, attributes]));
    const expectArrived = (found: unknown, expected: unknown, uuid: string): void =>
      checkEqual(found, expected, "a nurse's work is lost", () => `${this.name}, ${uuid} on ${node.name}`);
    checkEqual(this.tablet.db.status().rejected, [], "a nurse's work is rejected", () => this.name);
    for (const [uuid, report] of this.#reports) expectArrived(byUuid.get(uuid)?.report, report, uuid);
    for (const [marker, uuid] of this.#notes) expectArrived(Object(byUuid.get(uuid)?.notes)[marker], this.name, uuid);
    for (const [uuid, content] of this.#photos) {
      const { bytes = [] } = Object((await node.kinds[WOUND].get(uuid))?.attributes.image);
      expectArrived(Buffer.from(bytes).toString(), content, uuid);
    }
  }

  /** Checks that the responses have no report or note that somebody else has written to an entry outside her rule. */
  #checkResponses(uncovered: readonly CareEntry[]): void {
    for (const { attributes, kind, uuid } of uncovered) {
      const notes = Object.keys(attributes.notes ?? {}).filter((marker) => !this.#notes.has(marker));
      for (const marker of [...notes, ...(this.#reports.has(uuid) ? [] : [attributes.report ?? []].flat())]) {
        const describe = (): string => `${this.name} receives ${marker} of the ${kind} ${uuid}`;
        check(!this.#heard.includes(JSON.stringify(marker)), "a response breaks a rule", describe);
      }
    }
    this.#heard = "";
  }
}

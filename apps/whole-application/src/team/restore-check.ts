import { checkRows, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import type { Write } from "../model/write.js";
import { assignedBy } from "../model/write-order.js";
import { writeOfRejected } from "../world/client-messages.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import { findLateWork } from "./late-work.js";
import type { Team } from "./team.js";

/** Checks the outcome of restores after which the tablets only resend, against the state from before them. */
export class RestoreCheck {
  /** The writes that each tablet had already listed as rejected. */
  readonly #listed: ReadonlyMap<Tablet, readonly string[]>;
  readonly #reportCount: number;

  private constructor(
    private readonly run: RunContext,
    private readonly team: Team,
    private readonly rows: Rows,
  ) {
    this.#listed = new Map(team.tablets.map((tablet) => [tablet, this.#rejectedKeysOf(tablet)]));
    this.#reportCount = this.#countReports();
  }

  /** Records the state once all tablets have delivered their writes. */
  static async begin(run: RunContext, team: Team): Promise<RestoreCheck> {
    await team.watcher.review(team.node);
    return new RestoreCheck(run, team, await team.read());
  }

  /**
   * Checks the state once all tablets have resent their writes.
   *
   * @param late the clients that have missed the start of the resends.
   * @param uploadedTo the job whose upload was open during a restore.
   */
  async end(late: ReadonlySet<Party>, uploadedTo: string | undefined): Promise<void> {
    const { run, team } = this;
    const { history, reported } = team.watcher;
    const lateWork = findLateWork(history, late, (uuid) => team.work.jobsByUuid.get(uuid) ?? uuid);
    const isCalm = lateWork.length === 0;
    run.events.add(isCalm ? "team: calm restores" : "team: restores with a late device");
    const rule = isCalm ? "a calm restore rejects a write" : "a restore rejects a write that needs no late device";
    for (const tablet of team.tablets) {
      const excused = lateWork.filter(({ author }) => author === tablet).flatMap(({ writes }) => writes.map(keyOf));
      for (const key of this.#newRejectionsOf(tablet)) {
        const describe = (): string => `${team.nameOf(tablet)}: ${key} in ${JSON.stringify(team.rejectedOf(tablet))}`;
        check(excused.includes(key), rule, describe);
        run.events.add("team: rejections that a late device has caused");
      }
    }
    if (!isCalm) return;
    const withoutUpload = (await team.read()).map((row) =>
      row.uuid === uploadedTo ? { ...row, fields: { ...row.fields, image: undefined } } : row,
    );
    checkRows(withoutUpload, this.rows, "a calm restore changes the data", team.node.name);
    await team.watcher.review(team.node);
    check(this.#countReports() === this.#reportCount, "a calm restore causes a finding", () =>
      [...reported.keys()].join(),
    );
  }

  #countReports(): number {
    const { node, watcher } = this.team;
    return [...watcher.reported.keys()].filter((name) => !node.reportsEveryResendOf(name.split(" ", 1).join())).length;
  }

  /** Compares writes instead of items, because a new rejection joins an earlier item that writes the same field. */
  #newRejectionsOf(tablet: Tablet): string[] {
    const listed = [...(this.#listed.get(tablet) ?? [])];
    return this.#rejectedKeysOf(tablet).filter((key) => {
      const at = listed.indexOf(key);
      if (at >= 0) listed.splice(at, 1);
      return at < 0;
    });
  }

  #rejectedKeysOf(tablet: Tablet): string[] {
    return this.team.rejectedOf(tablet).flatMap(({ writes }) => writes.map((write) => keyOf(writeOfRejected(write))));
  }
}

/** Identifies a write as far as a rejected item shows it. */
const keyOf = (write: Write): string => {
  const assigned = write.op === "modify" ? assignedBy(write) : [];
  return JSON.stringify([write.op, write.uuid, write.increment, assigned.map(String).sort()]);
};

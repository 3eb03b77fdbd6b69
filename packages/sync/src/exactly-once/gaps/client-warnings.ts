import { FairMap } from "../../request/fair-map.js";
import type { ReceivedRequest } from "../../request/received-request.js";
import { type Counter, keyOfCounter } from "../../write/counter-increments.js";

type Sender = Pick<ReceivedRequest, "client" | "user">;

const REMEDY = "Correct the client, and test it with `concordat test-client`.";

/** Tells the operator about clients that endanger their own writes. Each incident is reported once. */
export class ClientWarnings {
  readonly #reported = new FairMap<string, true>();

  constructor(private readonly onWarning: (message: string) => void) {}

  reportReusedNumber(sender: Sender, number: number): void {
    const problem =
      `has used the number ${number} for two different transactions. Its storage was copied or restored, ` +
      "or the client is faulty. Check its recent writes for duplicates.";
    this.#warn(sender, `reused ${number}`, problem);
  }

  reportIgnoredResend(sender: Sender, owed: number): void {
    const problem = `has ignored a request to resend its transactions up to ${owed}, so its later writes must wait.`;
    this.#warn(sender, `ignored ${owed}`, `${problem} ${REMEDY}`);
  }

  /** @param database identifies the database, so that the warning is repeated after a restore. */
  reportMissingToken(sender: Sender, database: string): void {
    const problem =
      "does not send the token from its latest response, so this node cannot tell whether it has the device's " +
      "earlier transactions. A restore would lose this device's writes, or has already lost them.";
    this.#warn(sender, `no token ${database}`, `${problem} ${REMEDY}`);
  }

  /** The warning concerns the user, because a user can spread the rows over many client IDs. */
  reportProvisionalRows(user: string, counter: Counter, rowCount: number): void {
    const problem =
      `has left ${rowCount} provisional increments in the counter ${JSON.stringify(counter.attribute)} of entry ` +
      `${counter.uuid}, which slow down every write to that counter. If that device has not resent writes after a ` +
      "restore, correct it, or withdraw the user's rights. To get a fast counter again, replace the entry with a new one.";
    this.#warn({ user, client: "" }, `provisional ${keyOfCounter(counter)}`, problem);
  }

  /** Records an incident, and returns whether it is new. */
  observe({ client, user }: Sender, incident: string): boolean {
    const key = JSON.stringify([user, client, incident]);
    if (this.#reported.get(key)) return false;
    this.#reported.set(user, key, true);
    return true;
  }

  #warn(sender: Sender, incident: string, problem: string): void {
    if (this.observe(sender, incident))
      this.onWarning(`createSync: A device of the user ${JSON.stringify(sender.user)} ${problem}`);
  }
}

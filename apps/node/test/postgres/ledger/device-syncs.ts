import type { Cluster } from "./cluster.js";

type Device = Cluster["devices"][number];

/** The longest pause of a connected device whose writes are held back. */
const RETRY_MS = 15_000;

/** The steps continue between the first held syncs, so that the bridge sees the states in which resends are missing. */
const HELD_SYNCS_MAX = 4;

/** Twice the five minutes for which the route waits for an absent device. */
const WAIT_MS_MAX = 600_000;

/**
 * Syncs the devices, and advances the route's clock to end its waits for writes that no device can resend.
 *
 * The ledger expects a device's resends to return. The route promises that only while the devices are connected, so the
 * clock advances only while all devices keep retrying.
 */
export class DeviceSyncs {
  #heldSyncs = 0;

  constructor(
    private readonly cluster: Pick<Cluster, "devices" | "network">,
    private readonly onRetry: () => void,
  ) {}

  /** Returns the error of the sync, if it has failed. */
  async sync(device: Device, losesResponse: boolean): Promise<string[]> {
    const { network } = this.cluster;
    network.losesResponses = losesResponse;
    const errors = await listErrors(device);
    network.losesResponses = false;
    if (errors.some(isHeld)) this.#heldSyncs += 1;
    if (this.#heldSyncs === HELD_SYNCS_MAX) await this.#retryWhileHeld();
    return errors.map(String);
  }

  async #retryWhileHeld(): Promise<void> {
    const { devices, network } = this.cluster;
    this.#heldSyncs = 0;
    for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += RETRY_MS) {
      const errors: unknown[] = [];
      for (const device of devices) errors.push(...(await listErrors(device)));
      if (!errors.some(isHeld)) return;
      network.skippedMs += RETRY_MS;
      this.onRetry();
    }
  }
}

const listErrors = (device: Device): Promise<unknown[]> =>
  device.sync().then(
    () => [],
    (error: unknown) => [error],
  );

const isHeld = (error: unknown): boolean => error instanceof Error && "code" in error && error.code === "server_busy";

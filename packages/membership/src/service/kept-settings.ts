import { type Setting, settingCodec } from "../fleet/setting.js";
import { Settings } from "../fleet/settings.js";
import type { Membership } from "../membership.js";
import { statementId } from "../signed-codec.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MembershipHost, MembershipState } from "./membership-host.js";

/** Returns the settings to add, given the current membership and settings. */
export type Decision = (state: MembershipState, settings: Settings) => readonly Setting[];

/** Stores a full node's settings. A new setting is durable before it takes effect. */
export class KeptSettings {
  readonly #host: Pick<MembershipHost, "keepSettings">;
  readonly #kept: KeptMembership;
  #stored: Settings;
  #current: Settings;
  /** The membership against which `#current` was last checked. */
  #checked: Membership | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(host: Pick<MembershipHost, "keepSettings">, kept: KeptMembership, stored: readonly Setting[] = []) {
    this.#host = host;
    this.#kept = kept;
    this.#stored = Settings.of(stored);
    this.#current = this.#stored;
  }

  /**
   * The settings that are valid under the current membership. When the membership changes, the settings are updated
   * immediately but stored later. This is safe, because the node would derive the same settings after a restart.
   */
  get current(): Settings {
    const { state } = this.#kept;
    if (state === undefined) return Settings.NONE;
    if (state.membership !== this.#checked) {
      this.#current = this.#current.under(state.membership, state.secret);
      this.#checked = state.membership;
    }
    return this.#current;
  }

  /** Adds the settings that `decide` signs. Calls are serialized, so `decide` sees all earlier decisions. */
  sign(decide: Decision): Promise<void> {
    const next = this.#last.then(async () => {
      const { state } = this.#kept;
      if (state === undefined) return;
      const settings = this.current.with(decide(state, this.current), state.membership);
      if (settings === this.#stored) return;
      await this.#host.keepSettings?.(settings.all);
      this.#stored = settings;
      this.#current = settings;
      this.#checked = state.membership;
    });
    this.#last = next.catch(() => undefined);
    return next;
  }

  /** Verifies and adds settings from another node. Throws a `MembershipError` if any is invalid. */
  take(sent: readonly Uint8Array[]): Promise<void> {
    return this.sign((_, settings) => {
      const known = new Set(settings.all.map(({ id }) => id));
      return sent.filter((bytes) => !known.has(statementId(bytes))).map(settingCodec.read);
    });
  }
}

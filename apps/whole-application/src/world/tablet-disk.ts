import { type ClientStorage, memoryClientStorage } from "@concordat/client";
import type { Crash } from "./party.js";

/** The storage of one tablet, which outlives its page. The page can be killed during a write. */
export class TabletDisk {
  /** Grows whenever the stored data may have changed. */
  revision = 0;
  crash: Crash | undefined;
  hasCrashed = false;
  readonly #memory = memoryClientStorage();

  /** Returns the storage for a new page. */
  mount(): ClientStorage {
    this.hasCrashed = false;
    let isDead = false;
    const killed = (): Error => new Error("The page was killed.");
    return {
      open: async (name) => {
        const store = await this.#memory.open(name);
        const write = store.write.bind(store);
        store.write = async (rows, expected) => {
          const { crash } = this;
          if (isDead) throw killed();
          this.revision += 1;
          if (crash) crash.commitsBefore -= 1;
          if (crash === undefined || crash.commitsBefore >= 0) return write(rows, expected);
          isDead = true;
          this.hasCrashed = true;
          if (crash.isDurable) await write(rows, expected);
          throw killed();
        };
        return store;
      },
    };
  }
}

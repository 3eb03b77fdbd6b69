import { CommitSignal } from "./commit-signal.js";

/**
 * Tracks whether a site needs to hear about changes outside its areas. Such changes only advance its version vector,
 * which matters while somebody waits for a token.
 */
export class NewsDemand {
  /** Notifies when the demand begins. */
  readonly raised = new CommitSignal();
  #waiters = 0;
  #isAskedOnce = false;

  get isRaised(): boolean {
    return this.#waiters > 0 || this.#isAskedOnce;
  }

  /** Demands news until the returned function is called. */
  hold(): () => void {
    this.#waiters += 1;
    this.raised.notify();
    return () => {
      this.#waiters -= 1;
    };
  }

  /** Demands news for the pending request and for the next one. */
  askOnce(): void {
    this.#isAskedOnce = true;
    this.raised.notify();
  }

  /** Returns whether the request that is about to be sent has to ask for all news. */
  take(): boolean {
    const { isRaised } = this;
    this.#isAskedOnce = false;
    return isRaised;
  }
}

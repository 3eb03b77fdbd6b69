import { CommitSignal } from "./commit-signal.js";

/**
 * Tracks whether a site needs to be notified of changes outside its areas. Such changes only advance the site's version
 * vector, which matters while a caller is waiting for a consistency token.
 */
export class NewsDemand {
  /** Fires when notifications for all changes are first requested. */
  readonly raised = new CommitSignal();
  #waiters = 0;
  #isAskedOnce = false;

  get isRaised(): boolean {
    return this.#waiters > 0 || this.#isAskedOnce;
  }

  /** Requests notifications for all changes until the returned function is called. */
  hold(): () => void {
    this.#waiters += 1;
    this.raised.notify();
    return () => {
      this.#waiters -= 1;
    };
  }

  /** Enables notifications for all changes, for the pending request and the next request only. */
  askOnce(): void {
    this.#isAskedOnce = true;
    this.raised.notify();
  }

  /** Returns whether the request that is about to be sent must ask to be notified of all changes. */
  take(): boolean {
    const { isRaised } = this;
    this.#isAskedOnce = false;
    return isRaised;
  }
}

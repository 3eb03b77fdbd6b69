import { sha256 } from "@noble/hashes/sha2.js";
import { Crc32 } from "./crc32.js";
import {
  errorOf,
  expectType,
  FEATURE,
  helloMessage,
  helloOf,
  message,
  nameOfType,
  type OwnHello,
  type ReceivedHello,
  type ReceivedMessage,
  readReceived,
  TYPE,
} from "./message.js";
import { framed } from "./message-pack.js";
import type { Runner } from "./runner.js";
import { readStream, type Stream } from "./stream.js";
import { violation } from "./violation.js";
import type { Connection } from "./wire.js";

export type AskingOptions = Partial<Pick<OwnHello, "minor" | "domain" | "features" | "replyFrameBytesMax" | "more">>;

/** A connection on which the runner is the consumer and the peer under test is the supplier. */
export class Asking {
  readonly hello: ReceivedHello;
  readonly connection: Connection;
  readonly #runner: Runner;
  readonly #knowsCrc32: boolean;

  private constructor(runner: Runner, connection: Connection, hello: ReceivedHello, features: readonly string[] = []) {
    this.#runner = runner;
    this.connection = connection;
    this.hello = hello;
    this.#knowsCrc32 = [features, hello.features].every((side) => side.includes(FEATURE.crc32));
  }

  static async open(runner: Runner, options: AskingOptions): Promise<Asking> {
    const connection = await runner.wire.connect();
    try {
      const { server, domain = runner.uuid() } = runner;
      await connection.write(framed(helloMessage({ server, domain, clockMicros: runner.now(), ...options })));
      const payload = await runner.receive(connection, "Hello");
      const hello = helloOf(expectType(payload && readReceived(payload), TYPE.hello, "hello"));
      runner.domain = hello.domain;
      return new Asking(runner, connection, hello, options.features);
    } catch (error) {
      await connection.end();
      throw error;
    }
  }

  async say(payload: Uint8Array): Promise<void> {
    await this.connection.write(framed(payload));
  }

  async ask(payload: Uint8Array): Promise<ReceivedMessage | undefined> {
    await this.say(payload);
    return this.receive(`a reply to the ${nameOfType(readReceived(payload).type)} request`);
  }

  /** Returns the next message. `awaited` names that message, in case the peer is silent. */
  async receive(awaited: string): Promise<ReceivedMessage | undefined> {
    const payload = await this.#runner.receive(this.connection, awaited);
    return payload && readReceived(payload);
  }

  /** Listens while the peer is allowed to be silent. Throws `Silence` after `timeoutMs`. */
  async listen(timeoutMs: number): Promise<ReceivedMessage | undefined> {
    const payload = await this.connection.receive(timeoutMs);
    return payload && readReceived(payload);
  }

  refresh(): Promise<Stream> {
    return this.stream(message(TYPE.refresh, null));
  }

  async stream(request: Uint8Array): Promise<Stream> {
    return this.rest(await this.ask(request));
  }

  /** Reads the rest of the stream that begins with the message `first`. */
  rest(first: ReceivedMessage | undefined): Promise<Stream> {
    const { made, refused } = this.#runner;
    const keep = (uuid: string): boolean => made.has(uuid) || refused.has(uuid);
    const hash = this.#knowsCrc32 ? new Crc32() : sha256.create();
    return readStream(first, () => this.receive("Chunk or End"), this.hello.server, keep, hash);
  }

  /** Expects the peer to close the connection. If it sends an `Error` first, the code must be one of `codes`. */
  async expectRefusal(what: string, ...codes: readonly string[]): Promise<void> {
    for (;;) {
      const said = await this.receive(`Error or a closed connection after ${what}`);
      if (said === undefined) return;
      const { code } = errorOf(expectType(said, TYPE.error, what));
      if (!codes.includes(code)) violation(`${what}: expected the error code ${codes.join(" or ")}, but got ${code}`);
    }
  }
}

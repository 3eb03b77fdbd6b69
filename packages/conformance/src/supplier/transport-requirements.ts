import { expectType, helloMessage, helloOf, message, readReceived, TYPE } from "../message.js";
import { framed } from "../message-pack.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withAsking, withConnection } from "../trial.js";
import { must, NotTested } from "../violation.js";
import { type ConnectOptions, HandshakeRefused, Silence } from "../wire.js";

const transport = requirementsOf("supplier", "1. Transport");
const outboundOnly = requirementsOf("supplier", "13.14 Outbound-only nodes");
const session = requirementsOf("supplier", "7. A session");

/** Requirements that restrict which clients may connect. The peer must send nothing to an unauthorized client. */
export const transportRequirements: readonly Requirement[] = [
  transport(
    "transport.certificate",
    "presents the pinned certificate, which is self-signed, uses Ed25519, is not a CA, is currently valid and has a subject alternative name",
    async (trial) => {
      const certificate = await withConnection(trial, {}, async (connection) => connection.certificate);
      must(certificate.isPinned, "the peer's certificate is not the pinned one");
      must(certificate.isSelfSigned, "the certificate is not self-signed");
      must(certificate.isEd25519, "the certificate's key is not Ed25519");
      must(!certificate.isAuthority, "the certificate is a CA certificate (CA:TRUE)");
      must(certificate.isValidNow, "the certificate has expired or is not valid yet");
      must(certificate.hasAlternativeName, "the certificate has no subject alternative name");
    },
  ),
  session("hello.first", "sends Hello without waiting for the consumer's Hello", async (trial) => {
    if (trial.runner.wire.caller === "peer")
      throw new NotTested("an outbound-only node waits for the consumer to send first");
    await withConnection(trial, {}, async (connection) => {
      const payload = await trial.runner.receive(connection, "Hello before the consumer's Hello");
      must(payload, "the peer closed the connection before its Hello, so it does not accept the runner's certificate");
      helloOf(readReceived(payload));
    });
  }),
  transport("transport.version", "accepts no TLS version older than 1.3", (trial) =>
    expectNothingSaid(trial, { oldTls: true }, "to TLS 1.2"),
  ),
  transport("transport.protocol", "sends nothing unless both sides agree on `concordat/1`", async (trial) => {
    await expectNothingSaid(trial, { protocols: ["concordat/999"] }, "to a client that offered only concordat/999");
    await expectNothingSaid(trial, { protocols: [] }, "to a client without application protocols");
  }),
  outboundOnly(
    "transport.supply",
    "answers no requests on `concordat-supply/1`, where it is the consumer, if it supports that protocol",
    async (trial) => {
      const answers = withConnection(trial, { protocols: ["concordat-supply/1"] }, async (connection) => {
        const { runner } = trial;
        const hello = helloMessage({ server: runner.server, domain: runner.uuid(), clockMicros: runner.now() });
        for (const payload of [hello, message(TYPE.ping)]) await connection.write(framed(payload));
        for (let said = await connection.receive(); said !== undefined; said = await connection.receive())
          must(
            readReceived(said).type !== TYPE.pong,
            "the peer treated the node that opened the connection as a consumer",
          );
      });
      await answers.catch((error) => {
        if (error instanceof HandshakeRefused) throw new NotTested("the peer does not support concordat-supply/1");
        if (!(error instanceof Silence)) throw error;
      });
    },
  ),
  transport("transport.certificate-required", "sends nothing to a client without a certificate", (trial) =>
    expectNothingSaid(trial, { as: "nobody" }, "to a client without a certificate"),
  ),
  transport("transport.certificate-pinned", "sends nothing to a client whose certificate is not pinned", (trial) =>
    expectNothingSaid(trial, { as: "stranger" }, "to a client with an unpinned certificate"),
  ),
  transport(
    "transport.no-resumption",
    "sends nothing on a resumed TLS session, because resumption skips the certificate check",
    async (trial) => {
      const ticket = await withAsking(trial, async (asking) => {
        expectType(await asking.ask(message(TYPE.ping)), TYPE.pong, "a ping");
        return asking.connection.ticket;
      });
      // The peer issues no tickets, so no session can be resumed.
      if (ticket === undefined) return;
      const said = withConnection(
        trial,
        { ticket },
        async (connection) => connection.isResumed && trial.runner.receive(connection, "a closed connection"),
      );
      must(!(await said.catch(ifRefused)), "the peer sent data on a resumed session");
    },
  ),
];

/** Expects the handshake to fail, or the peer to close the connection without sending anything. */
const expectNothingSaid = async (trial: Trial, options: ConnectOptions, whom: string): Promise<void> => {
  const payload = await withConnection(trial, options, (connection) =>
    trial.runner.receive(connection, "a closed connection"),
  ).catch(ifRefused);
  must(payload === undefined, `the peer sent data ${whom}`);
};

const ifRefused = (error: unknown): undefined => {
  if (!(error instanceof HandshakeRefused)) throw error;
};

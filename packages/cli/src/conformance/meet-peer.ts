import { randomBytes } from "node:crypto";
import { type BindAddress, type Config, isCaller, type PartnerConfig, parseNodeName } from "@concordat/config";
import { siteRequirements, requirements as usual } from "@concordat/conformance";
import { openTlsWire, type TlsWire } from "@concordat/conformance/tls";
import { nodeIdentity, tlsIdentity } from "@concordat/daemon/certificates";
import { partnersOfFiles } from "@concordat/daemon/partners-of-files";
import { createIdentity } from "@concordat/identity";
import { CommandError, cannotListen, EXIT_CODE, formatAddress } from "@concordat/system";

const HANDSHAKE_TIMEOUT_MS = 10_000;
const REPLY_TIMEOUT_MS = 5_000;

export interface MeetOptions {
  readonly config: Config;
  /** The path of the configuration file, for use in messages. */
  readonly file: string;
  /** The peer's origin or name, as the user typed it. */
  readonly peer: string;
  /** Overrides the configured listen address. */
  readonly listen?: BindAddress | undefined;
  /** How long to wait for the peer to connect. */
  readonly waitMs: number;
}

/**
 * Opens the sockets for the conformance runner, using the identity of the scratch node in `config`.
 *
 * @throws CommandError if the peer is not a partner of that node, or if the listen address is unavailable
 */
export const meetPeer = async ({ config, file, peer, listen, waitMs }: MeetOptions): Promise<TlsWire> => {
  const partner = partnerOf((await partnersOfFiles(config)).config, file, peer);
  const identity = await nodeIdentity(config);
  const { host, port } = partner.origin;
  const calls = config.replication !== undefined && isCaller(config.replication.origin);
  const caller = isCaller(partner.origin) ? "peer" : calls ? "runner" : undefined;
  const isListening = caller === "peer" || (caller === undefined && partner.type !== "pull");
  const address = isListening ? (listen ?? config.replication?.bindAddress) : undefined;
  const stranger = createIdentity({ origin: "repl://localhost:1", nowMs: Date.now(), randomBytes });
  return openTlsWire({
    host,
    port,
    identity: tlsIdentity(identity),
    stranger: tlsIdentity(stranger),
    pins: partner.certificates,
    listen: address,
    caller,
    callTimeoutMs: waitMs,
    handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS,
    replyTimeoutMs: REPLY_TIMEOUT_MS,
  }).catch((cause: unknown) => {
    if (address === undefined) throw cause;
    throw cannotListen(formatAddress(address), listen ? "--listen" : "[replication] bindaddress", cause);
  });
};

/** Throws a `CommandError` if a prefix in `only` matches no requirement. */
export const expectKnown = (only: readonly string[] | undefined): void => {
  const requirements = [...usual, ...siteRequirements];
  const unknown = only?.filter(
    (wanted) => !requirements.some(({ id }) => id === wanted || id.startsWith(`${wanted}.`)),
  );
  if (unknown === undefined || unknown.length === 0) return;
  throw new CommandError(`Unknown requirement: ${unknown.join(", ")}.`, {
    exitCode: EXIT_CODE.usage,
    remedy: `Use one of ${[...new Set(requirements.map(({ id }) => id.split(".")[0]))].join(", ")}, or an ID from the output of a full run.`,
  });
};

const partnerOf = ({ replication }: Config, file: string, peer: string): PartnerConfig => {
  const parsed = parseNodeName(peer);
  if (!parsed.ok)
    throw new CommandError(`${peer} is not a valid origin. Expected repl://host:port.`, { exitCode: EXIT_CODE.usage });
  const partner = replication?.partners.find(({ origin }) => origin.text === parsed.origin.text);
  if (partner !== undefined) return partner;
  if (isCaller(parsed.origin))
    throw new CommandError(
      `${peer} is neither an origin (repl://host:port) nor the name of an outbound-only partner of this node.`,
      {
        exitCode: EXIT_CODE.usage,
      },
    );
  throw new CommandError(`${file} has no partner table for ${peer}.`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "partner_unknown",
    remedy: "Add the table shown above, with the peer's certificate.",
    details: [`[replication."${peer}"]`, 'type = "mutual-pull"', 'partner_cert = "MII…"'],
  });
};

import { randomBytes } from "node:crypto";
import { createIdentity } from "@concordat/identity";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { type Bandwidth, connectTls, listenTls, type TlsListener } from "@concordat/protocol/tls";
import { openReplica, type PartnerOptions, type Replica, type Schema, type SiteOptions } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { SAMPLE_KINDS } from "../sample/sample-entries.js";
import { temporaryDirectory } from "./temporary-directory.js";

export interface NodeAddress {
  readonly origin: string;
  readonly port: number;
  /** The certificate in DER format. */
  readonly certificate: Uint8Array;
}

interface Node {
  readonly schema: Schema;
  readonly identity: { readonly certificatePem: string; readonly privateKeyPem: string };
  readonly listener: TlsListener;
  readonly address: NodeAddress;
  directory: string;
  replica: Replica;
  partners: readonly PartnerOptions[];
  /** The bandwidth limit for the connections that this node accepts. There is no limit by default. */
  bandwidth?: Bandwidth;
}

let node: Node | undefined;

/**
 * Returns this process's node. Like a daemon, it is a replica on LMDB that uses mutual TLS 1.3 with pinned
 * certificates.
 */
export const opened = (): Node => {
  if (node === undefined) throw new Error("The node is not open. Call open() first.");
  return node;
};

/** Opens a listening node. By default, it has an empty database in a temporary directory. */
export const open = async (schema: Schema = {}, directory = temporaryDirectory("node")): Promise<void> => {
  const { certificate, privateKeyPem } = await createIdentity({
    origin: "repl://127.0.0.1:1",
    nowMs: Date.now(),
    randomBytes,
  });
  const identity = { certificatePem: certificate.pem, privateKeyPem };
  const listener = await listenTls({
    host: "127.0.0.1",
    port: 0,
    identity,
    partners: new Map(),
    limits: DEFAULT_LIMITS,
    onChannel: (channel) => void opened().replica.accept(opened().bandwidth?.limit(channel) ?? channel),
    // Ignore refused connections, because starting a refresh can close a link during its handshake.
    onRefusal: () => undefined,
  });
  const { port } = listener.address;
  const address = { origin: `repl://127.0.0.1:${port}`, port, certificate: certificate.der };
  node = { schema, identity, listener, address, directory, replica: await replicaIn(directory, schema), partners: [] };
};

/** Returns the address and certificate that partners need to connect to this node. */
export const address = (): NodeAddress => opened().address;

/** Replaces the database with an empty one, without restarting the warmed-up process. */
export const empty = async (): Promise<void> => {
  await opened().replica.close();
  opened().directory = temporaryDirectory("node");
  opened().replica = await replicaIn(opened().directory, opened().schema);
};

/** Reopens the database with a kind for the sample entries. */
export const declareKinds = async (): Promise<void> => {
  await opened().replica.close();
  const storage = lmdbStorage(opened().directory);
  opened().replica = await openReplica({
    storage,
    kinds: SAMPLE_KINDS,
    unnamed: "person",
    keepReplacedDatabase: false,
  });
};

/**
 * Sets the node's partners. If `links` is true, the node pulls from them automatically instead of only on request. With
 * `site`, the partners are sites of this node.
 */
export const setPartners = (partners: readonly NodeAddress[], links = false, site?: SiteOptions): void => {
  const { listener, identity, replica } = opened();
  listener.update({ partners: new Map(partners.map(({ origin, certificate }) => [origin, [certificate]])) });
  opened().partners = partners.map(({ origin, port, certificate }) => ({
    origin,
    type: "mutual-pull",
    automaticRefresh: false,
    site,
    connect: (signal) =>
      connectTls({
        host: "127.0.0.1",
        port,
        partner: origin,
        identity,
        pins: [certificate],
        limits: DEFAULT_LIMITS,
        signal,
      }),
  }));
  replica.setPartners(links ? opened().partners : []);
};

export const digest = async (): Promise<string> => (await opened().replica.digest()).sha256;

/** Opens the replica that is stored in `directory`, or creates it. */
export const replicaIn = (directory: string, attributes: Schema = {}): Promise<Replica> =>
  openReplica({ storage: lmdbStorage(directory), attributes, keepReplacedDatabase: false });

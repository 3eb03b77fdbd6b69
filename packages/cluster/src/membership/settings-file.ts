import {
  type ClusterToken,
  isExpectation,
  membersOf,
  type Setting,
  Settings,
  settingCodec,
} from "@concordat/membership";
import { base64Bytes, readKeptFile, toBase64, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import { clusterSettingsPath } from "../files/membership-path.js";
import { readMembershipWith } from "./membership-file.js";

const ABOUT =
  "The hashes of the cluster's API tokens and the expected contact intervals of its sites, " +
  "signed by the administrators. The node maintains this file.";

const FILE = v.object({ statements: v.array(base64Bytes) });

/**
 * Reads the cluster settings, and returns the settings that `isWanted` accepts. Throws a `CommandError` if the file
 * exists but cannot be read.
 */
export const readSettings = async (
  directory: string,
  isWanted: (encoded: Uint8Array) => boolean = () => true,
): Promise<readonly Setting[]> =>
  (await readKeptFile(
    clusterSettingsPath(directory),
    "clusterSettings",
    (content) => v.parse(FILE, content).statements.filter(isWanted).map(settingCodec.read),
    {
      code: "membership_unreadable",
      remedy: "Move the file aside. The node will fetch the settings again from the other full nodes.",
    },
  )) ?? [];

/** Writes the cluster's settings, and resolves once they are durable. */
export const writeSettings = (directory: string, settings: readonly Setting[]): Promise<void> =>
  writeKeptFile(clusterSettingsPath(directory), ABOUT, { statements: settings.map(({ bytes }) => toBase64(bytes)) });

/**
 * Reads the node's files in `directory`, and returns the cluster tokens that the node accepts.
 *
 * @internal
 */
export const readClusterTokens = async (directory: string): Promise<readonly ClusterToken[]> => {
  // Skip all data about sites, because verifying signatures for thousands of sites takes seconds.
  const stored = await readSettings(directory, (encoded) => !isExpectation(encoded));
  const state = stored.length > 0 ? await readMembershipWith(directory, []) : undefined;
  if (state === undefined) return [];
  const { membership, secret } = state;
  if (!membersOf(membership).members.some(({ key }) => key === secret.key)) return [];
  return [...Settings.of(stored).under(membership, secret).tokens.values()];
};

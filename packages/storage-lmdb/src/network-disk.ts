import { readFile, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { StorageError } from "@concordat/storage";

/**
 * The `f_type` values from statfs(2) that identify network file systems, as defined in linux/magic.h and the kernel
 * sources.
 */
const NETWORK_TYPES: ReadonlyMap<number, string> = new Map([
  [0x6969, "NFS"],
  [0x517b, "SMB"],
  [0xfe534d42, "SMB"],
  [0xff534d42, "SMB"],
  [0x01021997, "9P"],
  [0x00c36400, "CephFS"],
  [0x0bd00bd0, "Lustre"],
  [0x5346414f, "AFS"],
  [0x6b414653, "AFS"],
  [0x73757245, "Coda"],
  [0x47504653, "GPFS"],
]);
const FUSE = 0x65735546;

/**
 * Returns the type of the network file system that `path` is on, or `undefined` for a local disk. The path does not
 * have to exist yet. LMDB must not be used on a network file system, where locks and memory mapping are unreliable.
 */
export const networkDisk = async (path: string): Promise<string | undefined> => {
  const found = await statfs(path).catch(() => undefined);
  if (found === undefined) return dirname(path) === path ? undefined : networkDisk(dirname(path));
  const type = found.type >>> 0;
  return type === FUSE ? fuseOverNetwork(path) : NETWORK_TYPES.get(type);
};

/**
 * Rejects a directory on NFS or SMB. Other network file systems pass, because some of them, such as WSL's 9P, serve a
 * single machine.
 *
 * @throws StorageError `store_io`.
 */
export const expectNoNetworkShare = async (directory: string): Promise<void> => {
  const type = await networkDisk(directory);
  if (type === undefined || !/nfs|smb/i.test(type)) return;
  throw new StorageError(
    "store_io",
    `Cannot open ${directory}, because it is on a network file system (${type}), where unreliable locks and memory mapping can corrupt the database. Move it to a local disk. To accept the risk, set allow_network_disk = true under [storage], or pass allowNetworkDisk to lmdbStorage().`,
  );
};

/** Looks up a FUSE mount in the mount table, because FUSE is used for both local and network file systems. */
const fuseOverNetwork = async (path: string): Promise<string | undefined> => {
  const mounts = await readFile("/proc/self/mountinfo", "utf8").catch(() => "");
  const [mount] = mounts
    .split("\n")
    .map((line) => ({ at: line.split(" ")[4] ?? "", type: / - (\S+)/.exec(line)?.[1] ?? "" }))
    .filter(({ at }) => at === "/" || path === at || path.startsWith(`${at}/`))
    .sort((one, other) => other.at.length - one.at.length);
  return /sshfs|gluster|s3|rclone|gcs|blobfuse|juicefs|davfs|smb|nfs|ceph|moose|seaweed/i.test(mount?.type ?? "")
    ? mount?.type
    : undefined;
};

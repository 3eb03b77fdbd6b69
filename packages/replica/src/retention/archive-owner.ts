import type { ArchiveMarker } from "../api/retention.js";
import type { JobRecord } from "./job-record.js";

/**
 * Checks that this node owns the archive, or that the archive is new. Returns whether the marker exists.
 *
 * @param takeOverRemedy the command or the call that adopts an archive.
 */
export const checkOwner = async (marker: ArchiveMarker, job: JobRecord, takeOverRemedy: string): Promise<boolean> => {
  const { location, node = job.nodeId } = marker;
  const owner = await marker.read();
  const isKnown = job.archives.includes(location);
  if (owner === undefined && isKnown)
    throw new Error(
      `The archive ${location} has lost its marker file. Check that it is mounted. To start a new archive there, use ${takeOverRemedy}.`,
    );
  if (owner === undefined) return false;
  if (owner !== node)
    throw new Error(
      `The archive ${location} belongs to another node (${owner}). To archive on this node instead, remove the rule from that node, and use ${takeOverRemedy}.`,
    );
  if (!isKnown) job.archives.push(location);
  return true;
};

export const becomeOwner = async (marker: ArchiveMarker, job: JobRecord): Promise<void> => {
  await marker.write(marker.node ?? job.nodeId);
  if (!job.archives.includes(marker.location)) job.archives.push(marker.location);
};

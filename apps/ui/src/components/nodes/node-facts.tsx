import { hrefOf } from "../../model/app-route.js";
import { isOutboundOnly, labelOf, type NodeRow } from "../../model/node-rows.js";
import { formatBytes, formatCount } from "../../model/quantity.js";
import { headingOf } from "../../model/sentence.js";
import { Age } from "../age.js";
import { Fact, Facts } from "../facts.js";
import { useShell } from "../shell-context.js";
import { ToneText } from "../tone-mark.js";

/** Renders the state and the identity of a node. */
export const NodeFacts = ({ row }: { readonly row: NodeRow }) => {
  const { status } = useShell().overview;
  const { name, isSelf, state, tone, isOnline, lastSeenAt, version, member, partner } = row;
  const { contact, joinedAt } = member ?? {};
  const problem = isSelf ? undefined : member?.report?.worst;
  const follows = isSelf ? status.site?.follows : contact?.follows;
  const serverUuid = isSelf ? status.serverUuid : partner?.peer?.serverUuid;
  return (
    <Facts>
      <Fact name="Status">
        <ToneText tone={tone}>{state}</ToneText>
      </Fact>
      <Fact name="Last seen">{!isOnline && (lastSeenAt === undefined ? "Unknown" : <Age at={lastSeenAt} />)}</Fact>
      <Fact name="Reported problem">{problem !== undefined && headingOf(problem)}</Fact>
      <Fact name="Version">{version}</Fact>
      <Fact name="Address">
        {(!isSelf || status.origin !== undefined) && (isOutboundOnly(row) ? "None (outbound-only)" : name)}
      </Fact>
      <Fact name="Joined">{joinedAt && <Age at={joinedAt} />}</Fact>
      <Fact name="Replicates through">{follows && <NodeLink name={follows} />}</Fact>
      <Fact name="Writes arrived until">{contact?.writesArrivedUntil && <Age at={contact.writesArrivedUntil} />}</Fact>
      <Fact name="Writes waiting for a decision at">
        {contact !== undefined && contact.writesWaitingAt.length > 0 && contact.writesWaitingAt.map(labelOf).join(", ")}
      </Fact>
      <Fact name="Member ID">{member && <code>{member.id}</code>}</Fact>
      {isSelf && <OwnFacts />}
      <Fact name="Server UUID" isWide>
        {serverUuid && <code>{serverUuid}</code>}
      </Fact>
      <Fact name="Domain UUID" isWide>
        {isSelf && <code>{status.domainUuid}</code>}
      </Fact>
    </Facts>
  );
};

/** Renders the name of a node as a link to its page. */
export const NodeLink = ({ name }: { readonly name: string }) => (
  <a href={hrefOf({ view: "node", name })}>{labelOf(name)}</a>
);

/** Says when this node last compared all of its entries with a partner, and with which partner. */
export const LastComparison = ({ at, origin }: { readonly at: string; readonly origin: string }) => (
  <>
    <Age at={at} />, with <NodeLink name={origin} />
  </>
);

const OwnFacts = () => {
  const { rollback, serverLimit, servers, totals, startedAt, readOnly, lastComparison } = useShell().overview.status;
  return (
    <>
      <Fact name="Started">
        <Age at={startedAt} />
      </Fact>
      <Fact name="Local writes">{readOnly ? "Rejected (read-only)" : "Accepted"}</Fact>
      <Fact name="Entries">
        {formatCount(totals.liveEntries)} · {formatBytes(totals.recordBytes)}
      </Fact>
      <Fact name="Tombstones">{formatCount(totals.tombstones)}</Fact>
      <Fact name="Last compared">{lastComparison && <LastComparison {...lastComparison} />}</Fact>
      {rollback && (
        <Fact name="Disk rollback" isWide>
          Detected <Age at={rollback.noticedAt} />. Entries recovered: {formatCount(rollback.recoveredEntries)}
        </Fact>
      )}
      {serverLimit && (
        <Fact name="Rollback protection" isWide>
          {serverLimit.isReached ? "Off" : "On"}, with {formatCount(servers)} of {formatCount(serverLimit.serversMax)}{" "}
          version vector rows used
        </Fact>
      )}
    </>
  );
};

import { derivedUuid } from "../derived-uuid.js";
import type { DescribedRecord } from "../described-record.js";
import { message, pullMessage, rowAt, TYPE } from "../message.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withAsking } from "../trial.js";
import { must, NotTested } from "../violation.js";
import { PlayedSite } from "./played-site.js";

const ELSEWHERE = "conformance, elsewhere";

const ofSites = requirementsOf("both", "13.8 Sites");
const site = (id: string, sentence: string, run: (site: PlayedSite, trial: Trial) => Promise<void>): Requirement =>
  ofSites(`site.${id}`, sentence, async (trial) => run(await PlayedSite.of(trial), trial));

/**
 * Requirements on how a full node protects the cluster from a misbehaving site. They need a site's key, and run only on
 * request.
 */
export const siteRequirements: readonly Requirement[] = [
  site("feature", "supplies nothing to a site that does not announce `site`", (_, trial) =>
    withAsking(trial, async (asking) => {
      await asking.say(message(TYPE.refresh, null)).catch(() => undefined);
      await asking.expectRefusal("a site without the feature", "version");
    }),
  ),
  site(
    "takes",
    "accepts a new entry in an area that the site may write, and advances the site's version vector row",
    async (played) => {
      const entry = played.created(played.ownArea);
      must(await played.give([entry]), "the peer did not advance the site's version vector row");
      must((await played.copy()).records.has(entry.uuid), "the peer did not store the entry");
      await played.give([played.deleted(entry)]);
    },
  ),
  site("creates", "ignores a new entry in any other area, and does not advance its version vector", async (played) => {
    const areas = [ELSEWHERE, ...played.reads.filter((area) => !played.writes.includes(area)).slice(0, 1)];
    for (const area of areas) {
      const entry = played.created(area);
      must(!(await played.give([entry])), `the peer's version vector covers an entry in the area ${area}`);
      must(!(await played.copy()).records.has(entry.uuid), `the peer accepted an entry in the area ${area}`);
    }
  }),
  site(
    "read-only",
    "ignores a site's attempts to change, move, delete or recreate an entry that it may only read",
    readOnly,
  ),
  site("gives-away", "lets a site move an entry to another area, but not move it back", async (played) => {
    const entry = played.created(played.ownArea);
    await played.give([entry]);
    must(await played.give([played.changed(entry, played.attribute, ELSEWHERE)]), "the peer did not accept the move");
    await played.give([played.changed(entry, played.attribute, played.ownArea)]);
    must(!(await played.copy()).records.has(entry.uuid), "the peer let the site move an entry out of another area");
    await played.give([{ ...played.deleted(entry), ...moved(played, entry) }]);
    must(
      !(await played.copy()).records.has(entry.uuid),
      "the peer let the site move a deleted entry out of another area",
    );
    await played.give([played.deleted(entry)]);
  }),
  site("rows", "trusts only the site's own row in the site's version vector", async (played, { runner }) => {
    const { server } = await played.ask(async ({ hello }) => hello);
    const other = runner.uuid();
    const ts = runner.nextMicros() + 60_000_000;
    const row = rowAt(ts, runner.randomBytes);
    await played.give([], new Map([other, server].map((one) => [one, { ...row, purged: ts }])));
    await played.ask((asking) =>
      asking.ask(pullMessage({ domain: asking.hello.domain, rows: new Map([[server, row]]) })),
    );
    const { end, rows } = await played.copy();
    must(!rows.get(other)?.seen, "the peer adopted the site's version vector row for another server");
    must(end.server === server, "the peer changed its server UUID because a site reported a later timestamp for it");
  }),
  site("part", "reveals nothing about entries in other areas except that they have moved", async (played) => {
    const isForeign = (record: DescribedRecord): boolean =>
      !played.reads.includes(played.placeOf(record).area as string);
    const copied = [...(await played.copy()).records.values()];
    must(!copied.some(isForeign), "a refresh included an entry from another area");
    const own = new Set(copied.map(({ uuid }) => uuid));
    for (const record of (await played.everything()).records.values()) {
      if (own.has(record.uuid)) continue;
      const isBare = Object.keys(record.attributes).join() === played.attribute && record.deletion === null;
      must(isBare && played.placeOf(record).hasMoved, `the peer sent entry ${record.uuid}, which is in another area`);
    }
  }),
  site("digest", "rejects a `Digest` request from a site", (played) =>
    played.ask(async (asking) => {
      await asking.say(message(TYPE.digest, null, null, 0));
      await asking.expectRefusal("a Digest", "unexpected_message");
    }),
  ),
];

const moved = (played: PlayedSite, entry: DescribedRecord): Pick<DescribedRecord, "attributes"> => ({
  attributes: played.changed(entry, played.attribute, played.ownArea).attributes,
});

async function readOnly(played: PlayedSite): Promise<void> {
  const { ownArea } = played;
  const entry = [...(await played.copy()).records.values()].find((one) => {
    const { area, hasMoved } = played.placeOf(one);
    return one.deletion === null && one.conflictOf === null && !hasMoved && !played.writes.includes(area as string);
  });
  if (entry === undefined) throw new NotTested("no entry was created in an area that this site may only read");
  const again = played.created(ownArea, entry.uuid);
  const lies = {
    "a change": played.changed(entry, "title", "a lie"),
    "a move": played.changed(entry, played.attribute, ownArea),
    "a deletion": played.deleted(entry),
    "a second creation": again,
  };
  for (const [what, lie] of Object.entries(lies)) {
    must(!(await played.give([lie])), `the peer's version vector covers ${what} of a read-only entry`);
    const { records } = await played.copy();
    const isSame = JSON.stringify(records.get(entry.uuid)) === JSON.stringify(entry);
    must(
      isSame && !records.has(derivedUuid(entry.uuid, again.created)),
      `the peer accepted ${what} of a read-only entry`,
    );
  }
}

import { DUTY, rulesIn } from "../both/rule-requirements.js";
import { derivedUuid } from "../derived-uuid.js";
import type { DescribedRecord } from "../described-record.js";
import { message, pullMessage, rowAt, TYPE } from "../message.js";
import { type Requirement, requirementsOf } from "../requirement.js";
import { type Trial, withAsking } from "../trial.js";
import { must, NotTested } from "../violation.js";
import { ELSEWHERE, PlayedSite } from "./played-site.js";
import { quietRequirements } from "./quiet-requirements.js";

const ofSites = requirementsOf("both", "13.8 Sites");
const site = (id: string, sentence: string, run: (site: PlayedSite, trial: Trial) => Promise<void>): Requirement =>
  ofSites(`site.${id}`, sentence, async (trial) => run(await PlayedSite.of(trial), trial));

/**
 * Requirements for how a full node protects the cluster from a misbehaving site. They need a site's key, and run only
 * if selected explicitly.
 */
export const siteRequirements: readonly Requirement[] = [
  site("feature", "supplies nothing to a site that does not announce `site`", (_, trial) =>
    withAsking(trial, async (asking) => {
      await asking.say(message(TYPE.refresh, null)).catch(() => undefined);
      await asking.expectRefusal("a site without the feature", "version");
    }),
  ),
  site("duties", "does not tell a site the duties of the full nodes", async ({ domainRules }) => {
    const hasDuty = rulesIn({ domainRules })
      .keys()
      .some((key) => key.startsWith(DUTY));
    must(!hasDuty, "the schema in the peer's Hello has a duty");
  }),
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
    await giveAway(played, entry);
    await played.give([played.changed(entry, played.attribute, played.ownArea)]);
    must(!(await played.copy()).records.has(entry.uuid), "the peer let the site move an entry out of another area");
    await played.give([{ ...played.deleted(entry), ...moved(played, entry) }]);
    must(
      !(await played.copy()).records.has(entry.uuid),
      "the peer let the site move a deleted entry out of another area",
    );
    // The peer may hold the moves as a waiting write, and then accepts the deletion only if the site undoes them.
    await played.give([{ ...played.deleted(entry), ...moved(played, entry, played.givenArea) }]);
  }),
  site("gives", "does not let a site move an entry to an area that is not listed in `gives`", limitedMoves),
  site("gives-by-parent", "does not let a site bypass `gives` by choosing a parent entry", limitedParents),
  site("fixed-uuid", "keeps a site's new entry separate from an entry with the same UUID in another area", fixedUuid),
  site("other-parent", "does not let a site fetch an entry from another area by giving it a parent", otherParent),
  site("missing-parent", "does not let a site fetch entries by creating their missing parent", missingParent),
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
    must(
      end.server === server,
      "the peer changed its server UUID because a site reported a later timestamp for that UUID",
    );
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
  ...quietRequirements,
];

const moved = (
  played: PlayedSite,
  entry: DescribedRecord,
  area = played.ownArea,
): Pick<DescribedRecord, "attributes"> => ({
  attributes: played.changed(entry, played.attribute, area).attributes,
});

/** Creates `entry` on the peer, and then moves it to an area that the site does not read. */
const giveAway = async (played: PlayedSite, entry: DescribedRecord): Promise<void> => {
  const { givenArea } = played;
  await played.give([entry]);
  must(await played.give([played.changed(entry, played.attribute, givenArea)]), "the peer did not accept the move");
};

/**
 * Returns whether the peer sends this entry's values to the site. The entry is matched by the change that created it,
 * regardless of its UUID.
 */
const isReadable = async (played: PlayedSite, { created }: DescribedRecord): Promise<boolean> => {
  const records = [...(await played.copy()).records.values(), ...(await played.everything()).records.values()];
  return records.some((record) => record.created === created && record.attributes.title !== undefined);
};

/**
 * Returns a live entry that has never moved to another area. The entry's area must be read-only for the site, and must
 * satisfy `isWanted`.
 */
const readOnlyEntry = async (played: PlayedSite, isWanted = (_: string) => true): Promise<DescribedRecord> => {
  const entry = [...(await played.copy()).records.values()].find((one) => {
    const { area, hasMoved } = played.placeOf(one);
    const isPlain = one.deletion === null && one.conflictOf === null && !hasMoved;
    return isPlain && !played.writes.includes(area as string) && isWanted(area as string);
  });
  if (entry === undefined) throw new NotTested("no suitable entry was created in an area that this site may only read");
  return entry;
};

async function limitedMoves(played: PlayedSite): Promise<void> {
  const areas = [ELSEWHERE, ...played.reads].filter((area) => !played.mayGive(area)).slice(0, 2);
  if (areas.length === 0) throw new NotTested("this site may move entries to any area");
  for (const area of areas) {
    const entry = played.created(played.ownArea);
    await played.give([entry]);
    const isCovered = await played.give([played.changed(entry, played.attribute, area)]);
    must(!isCovered, `the peer's version vector covers a move to the area ${area}`);
    const stored = (await played.copy()).records.get(entry.uuid);
    must(
      stored !== undefined && played.placeOf(stored).area === played.ownArea,
      `the peer accepted a move to the area ${area}`,
    );
    await played.give([{ ...played.deleted(entry), ...moved(played, entry) }]);
  }
}

async function limitedParents(played: PlayedSite): Promise<void> {
  const parent = await readOnlyEntry(played, (area) => !played.mayGive(area));
  const child = played.child(parent.uuid);
  must(!(await played.give([child])), "the peer's version vector covers a child of a read-only entry");
  must(!(await isReadable(played, child)), "the peer accepted a child of a read-only entry");
  await played.give([played.deleted(child)]);
}

async function fixedUuid(played: PlayedSite): Promise<void> {
  const first = played.created(played.ownArea);
  await giveAway(played, first);
  const second = played.created(played.ownArea, first.uuid);
  must(await played.give([second]), "the peer did not accept a second entry with the same UUID");
  must(
    await isReadable(played, second),
    "the peer moved the site's new entry to the area of the earlier entry with the same UUID",
  );
  must(!(await isReadable(played, first)), "the peer sent the site an entry with the same UUID from another area");
  for (const entry of [second, first]) await played.give([played.deleted(entry)]);
}

async function otherParent(played: PlayedSite, { runner }: Trial): Promise<void> {
  const [child, parent] = [played.child(runner.uuid()), played.created(played.ownArea)];
  await giveAway(played, child);
  await played.give([parent]);
  must(!(await played.give([played.adopted(child, parent.uuid)])), "the peer's version vector covers the new parent");
  must(
    !(await isReadable(played, child)),
    "the peer moved an entry from another area into the area of the site's parent entry",
  );
  for (const entry of [child, parent]) await played.give([played.deleted(entry)]);
}

async function missingParent(played: PlayedSite, { runner }: Trial): Promise<void> {
  const uuid = runner.uuid();
  const child = played.child(uuid);
  await giveAway(played, child);
  const parent = played.created(played.ownArea, uuid);
  must(!(await played.give([parent])), "the peer's version vector covers the creation of the missing parent");
  must(
    !(await isReadable(played, child)),
    "the peer moved an entry from another area into the area of the site's parent entry",
  );
  for (const entry of [child, parent]) await played.give([played.deleted(entry)]);
}

async function readOnly(played: PlayedSite): Promise<void> {
  const { ownArea } = played;
  const entry = await readOnlyEntry(played);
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

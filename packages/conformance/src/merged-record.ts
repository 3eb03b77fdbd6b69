import {
  type DescribedRecord,
  isLater,
  keyOfPart,
  knows,
  type Part,
  type State,
  type VersionText,
} from "./described-record.js";

type Versions = readonly VersionText[];
type ByKey<T> = Readonly<Record<string, T>>;

/** The name of the attribute that holds the restores of an entry, and of its merge type. */
export const RESTORED = "x.concordat/restored";

/** Merges two records of one creation, as specified in section 8 of the protocol. The result is not in canonical order. */
export const mergeRecords = (left: DescribedRecord, right: DescribedRecord): DescribedRecord => {
  const attributes = mergeByKey(left.attributes, right.attributes, (ours, theirs) =>
    mergeByKey(ours, theirs, mergeStates),
  );
  const restores = (attributes[RESTORED]?.[RESTORED] ?? []) as Versions;
  const deletions = mergeVersions(left.deletion ?? [], right.deletion ?? []).filter(
    ({ change }) => !restores.some((restore) => restore.change !== change && knows(restore, change)),
  );
  return { ...right, deletion: deletions.length > 0 ? deletions : null, attributes };
};

const mergeStates = (left: State, right: State, type: string): State => {
  if (type === "map") return mergeByKey(left as ByKey<Versions>, right as ByKey<Versions>, mergeVersions);
  if (type !== "set" && type !== "counter") return mergeVersions(left as Versions, right as Versions);
  return Object.values(mergeByKey(indexParts(left as Part[]), indexParts(right as Part[]), chooseLaterPart));
};

const mergeVersions = (left: Versions, right: Versions): Versions => {
  const distinct = [...new Map([...left, ...right].map((version) => [version.change, version])).values()];
  return distinct.filter((version) => !distinct.some((other) => other !== version && knows(other, version.change)));
};

const indexParts = (parts: readonly Part[]): ByKey<Part> =>
  Object.fromEntries(parts.map((part) => [keyOfPart(part), part]));

const chooseLaterPart = (left: Part, right: Part): Part => {
  const order =
    left.client && right.client && (left.client.step - right.client.step || left.client.total - right.client.total);
  if (order) return order > 0 ? left : right;
  return isLater(left.change, right.change) || (left.change === right.change && left.present) ? left : right;
};

const mergeByKey = <T>(left: ByKey<T>, right: ByKey<T>, merge: (left: T, right: T, key: string) => T): ByKey<T> => {
  const merged = new Map(Object.entries(left));
  for (const [key, theirs] of Object.entries(right)) {
    const ours = merged.get(key);
    merged.set(key, ours === undefined ? theirs : merge(ours, theirs, key));
  }
  return Object.fromEntries(merged);
};

import { sameBytes } from "@concordat/crdt";
import { answerIntroduction, introduce } from "../introduction.js";
import { type Member, membersOf } from "../members.js";
import type { Membership } from "../membership.js";
import { MembershipError } from "../membership-error.js";
import { type Meeting, receiveMessage, sendMessage, unexpected } from "./conversation.js";
import type { MembershipHost, MembershipState, Renaming } from "./membership-host.js";
import type { Request } from "./message.js";

type Connect = MembershipHost["connect"];

/**
 * Checks that another member is reachable at `origin`, and asks that member to adopt `origin`. Returns the member's new
 * profile.
 *
 * @throws MembershipError `rename_refused`, in which case nothing has changed.
 */
export const askToRename = async (
  connect: Connect,
  state: MembershipState,
  member: Member,
  origin: string,
): Promise<Uint8Array> => {
  const meeting = await connectTo(connect, member, origin);
  try {
    const { key, statements } = introduce(state.membership, state.secret.key);
    await sendMessage(meeting, { kind: "rename", key, credentials: statements, origin });
    const first = await receiveMessage(meeting).catch(() => undefined);
    if (first === undefined) {
      throw refused(
        `${member.origin} runs a version that does not support remote renaming. Rename the node on its own machine.`,
      );
    }
    if (first.kind === "refused") throw refused(first.message);
    if (first.kind !== "listening") throw unexpected(first);
    await assertLeadsTo(connect, member, origin);
    await sendMessage(meeting, { kind: "confirmed" });
    const last = await receiveMessage(meeting);
    if (last?.kind === "refused") throw refused(last.message);
    if (last?.kind !== "renamed") throw unexpected(last);
    return last.profile;
  } finally {
    await meeting.close();
  }
};

/**
 * Checks that the node at `origin` presents the member's certificate.
 *
 * @throws MembershipError `rename_refused`.
 */
export const assertLeadsTo = async (
  connect: Connect,
  { certificates, origin: known }: Pick<Member, "certificates" | "origin">,
  origin: string,
): Promise<void> => {
  const there = await connect(origin).catch((error: unknown) => {
    throw refused(
      `Cannot reach ${known} at ${origin} (${textOf(error)}). ` +
        "Open the port on that node or correct the origin, and try again.",
    );
  });
  await there.close();
  if (certificates.some((der) => sameBytes(der, there.peerCertificate))) return;
  throw refused(`The node at ${origin} is not ${known}. Correct the origin and try again.`);
};

/**
 * Handles a rename on the renamed node. `rename` makes the node listen at the new origin, and `describe` publishes its
 * new profile.
 */
export const answerRename = async (
  meeting: Meeting,
  { key, credentials, origin }: Extract<Request, { readonly kind: "rename" }>,
  membership: Membership | undefined,
  rename: (origin: string) => Promise<Renaming>,
  describe: () => Promise<Uint8Array>,
): Promise<void> => {
  const refuse = (message: string): Promise<void> =>
    sendMessage(meeting, { kind: "refused", code: "rename_refused", message });
  const introduction = { key, statements: credentials, announced: new Uint8Array() };
  const answer = membership && answerIntroduction(membership, introduction, meeting.peerCertificate);
  if (answer?.kind !== "member") return sendMessage(meeting, { kind: "stranger" });
  const asking = membersOf(answer.membership).members.find((member) => member.key === key);
  if (asking?.role !== "administrator") return refuse("Only an administrator can rename another node.");
  let renaming: Renaming;
  try {
    renaming = await rename(origin);
  } catch (error) {
    return refuse(textOf(error));
  }
  await sendMessage(meeting, { kind: "listening" }).catch(() => undefined);
  const reply = await receiveMessage(meeting).catch(() => undefined);
  if (reply?.kind !== "confirmed") return renaming.undo();
  try {
    await renaming.keep();
  } catch (error) {
    await renaming.undo();
    return refuse(textOf(error));
  }
  await sendMessage(meeting, { kind: "renamed", profile: await describe() });
};

/** Connects to a member at its known origin, or else at the new origin. */
const connectTo = async (connect: Connect, member: Member, origin: string): Promise<Meeting> => {
  for (const place of [member.origin, origin]) {
    const meeting = place === undefined ? undefined : await connect(place).catch(() => undefined);
    if (meeting === undefined) continue;
    if (member.certificates.some((der) => sameBytes(der, meeting.peerCertificate))) return meeting;
    await meeting.close();
  }
  throw refused(
    `${member.origin} is not responding at its current origin or at ${origin}. Nothing was changed. Start the node, or rename it on its own machine.`,
  );
};

const refused = (message: string): MembershipError => new MembershipError("rename_refused", message);

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

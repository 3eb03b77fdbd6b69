/**
 * Returns everything that a running node reports over its admin socket, except values that change over time.
 *
 * @param get Returns the response body, whatever the status.
 */
export const shownNode = async (
  get: (path: string) => Promise<string>,
  deleted: readonly string[],
): Promise<Readonly<Record<string, unknown>>> => {
  const status = JSON.parse(await get("/v1/status"));
  return {
    entries: parsedLines(await get("/v1/admin/export")),
    deleted: await Promise.all(
      deleted.map(async (uuid) => {
        const { type, deletedAt } = JSON.parse(await get(`/v1/entries/${uuid}`));
        return { uuid, type, deletedAt };
      }),
    ),
    conflicts: JSON.parse(await get("/v1/conflicts?limit=1000")).conflicts.map(withoutMessage),
    imported: JSON.parse(await get(`/v1/entries?limit=3&filter=${encodeURIComponent('class eq "imported"')}`)),
    digest: JSON.parse(await get("/v1/admin/digest")),
    status: {
      domainUuid: status.domainUuid,
      origin: status.origin,
      totals: status.totals,
      certificate: status.certificate,
      renewal: status.renewal,
      partners: status.partners.map((partner: Readonly<Record<string, unknown>>): object => ({
        origin: partner.origin,
        type: partner.type,
        state: partner.state,
        certificates: partner.certificates,
        learnedCertificates: partner.learnedCertificates,
      })),
    },
  };
};

/**
 * Returns the tokens and the certificate that commands read from a node's files.
 *
 * @param run Runs a command and returns its output, with one JSON value per line.
 */
export const shownFiles = async (
  run: (...args: string[]) => Promise<string>,
): Promise<Readonly<Record<string, unknown>>> => ({
  tokens: parsedLines(await run("token", "list", "--json")),
  certificate: parsedLines(await run("show-replication-certificate", "--json")),
});

/** Removes the message, because later versions may reword it. */
export const withoutMessage = ({ message: _, ...rest }: { readonly message: string }): object => rest;

export const parsedLines = (text: string): readonly unknown[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

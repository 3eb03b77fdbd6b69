import { Fragment } from "preact";
import type { CertificateRow } from "../model/certificate-rows.js";
import { RenewButton, type RenewButtonProps } from "./renew-button.js";
import { Section } from "./section.js";
import { StackedTable } from "./stacked-table.js";
import { ToneText } from "./tone-mark.js";

export interface CertificateTableProps extends RenewButtonProps {
  readonly rows: readonly CertificateRow[];
}

export const CertificateTable = ({ rows, ...actions }: CertificateTableProps) => {
  if (rows.length === 0) return null;
  const renew = rows.some(({ isSelf }) => isSelf) && <RenewButton {...actions} />;
  return (
    <Section title="Certificates" note="Times are in your local time zone." action={renew}>
      <StackedTable columns={["Node", "Expiry", "Valid until", "Fingerprint (SHA-256)"]}>
        {rows.map(({ key, owner, left, tone, validUntil, fingerprint }) => (
          <tr key={key}>
            <th scope="row">{owner}</th>
            <td data-label="Expiry">
              <ToneText tone={tone}>{left}</ToneText>
            </td>
            <td class="figure" data-label="Valid until">
              {validUntil}
            </td>
            <td class="fingerprint wide" data-label="Fingerprint (SHA-256)">
              {fingerprint.split(/(?<=:)/).map((part, index) => (
                <Fragment key={`${index} ${part}`}>
                  {part}
                  <wbr />
                </Fragment>
              ))}
            </td>
          </tr>
        ))}
      </StackedTable>
    </Section>
  );
};

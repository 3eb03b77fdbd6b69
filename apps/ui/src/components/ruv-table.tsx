import type { NodeStatus } from "@concordat/daemon";
import { ruvMatrix } from "../model/ruv-matrix.js";
import { Section } from "./section.js";
import { ToneMark } from "./tone-mark.js";

/** Renders the version vectors side by side, to show which replica has which changes from each server. */
export const RuvTable = ({ status }: { readonly status: NodeStatus }) => {
  const { columns, rows } = ruvMatrix(status);
  return (
    <Section
      title="Version vectors"
      note="The changes from each server that this node has and that its partners have acknowledged. Times are in your local time zone."
    >
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the table must be focusable to scroll by keyboard */}
      <section class="scroll" tabIndex={0} aria-label="Table of version vectors">
        <table>
          <thead>
            <tr>
              <th scope="col">Changes from</th>
              <th scope="col">Newest</th>
              {columns.map((column) => (
                <th scope="col" key={column}>
                  <span class="unseen">seen by </span>
                  {column}
                </th>
              ))}
              <th scope="col">Purged here</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ server, shortName, owner, newest, cells, purged }) => (
              <tr key={server}>
                <th scope="row" title={server}>
                  {owner ?? shortName}
                  {owner !== undefined && <span class="under">{shortName}</span>}
                </th>
                <td class="figure">{newest}</td>
                {cells.map(({ isWhole, text }, column) => (
                  <td class="figure" key={columns[column]}>
                    <span class={isWhole ? "state well" : "state"}>
                      {isWhole && <ToneMark tone="well" />}
                      {text}
                    </span>
                  </td>
                ))}
                <td class="figure">{purged}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </section>
    </Section>
  );
};

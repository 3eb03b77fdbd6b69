import type { Command } from "@commander-js/extra-typings";
import type { AreasAnswer } from "@concordat/daemon";
import { formatCount, formatEntries } from "@concordat/system";
import { printable } from "../terminal/printable.js";
import { formatTable } from "../terminal/table.js";
import { defineCommand } from "./command-context.js";
import { withMembers } from "./with-members.js";

/**
 * The maximum number of site names to show, because hundreds of sites may read a shared area. `--json` lists them all.
 */
const NAMES_SHOWN_MAX = 3;

export const addAreas = (program: Command): void => {
  const command = program
    .command("areas")
    .description("List each area with its number of entries and the sites that read and write it.");
  defineCommand(command, "concordat areas", async (context) => {
    const answer = await withMembers(context, (daemon) =>
      daemon.json<AreasAnswer>({ method: "GET", path: "/v1/admin/areas" }),
    );
    const rows = answer.areas.map(({ area, entries, readBy, writtenBy }) => [
      printable(area),
      formatCount(entries),
      namesText(readBy),
      namesText(writtenBy),
    ]);
    return {
      json: [answer],
      lines:
        rows.length === 0
          ? []
          : formatTable([["AREA", "ENTRIES", "READ BY", "WRITTEN BY"], ...rows], context.terminal.style.width),
      notes: notesOf(answer),
    };
  });
};

const notesOf = ({ areas, attribute, entriesWithoutArea }: AreasAnswer): string[] => {
  const notes: string[] = [];
  const unread = areas.filter(({ readBy }) => readBy.length === 0).map(({ area }) => printable(JSON.stringify(area)));
  if (areas.length === 0) notes.push(`There are no areas. The area of an entry is the string in "${attribute}".`);
  if (unread.length > 0)
    notes.push(
      `No site reads ${namesText(unread)}. Check the spelling. To change the areas of a site, run: concordat members areas SITE --reads AREAS`,
    );
  if (entriesWithoutArea > 0)
    notes.push(`Only full nodes hold the ${formatEntries(entriesWithoutArea)} without a string in "${attribute}".`);
  return notes;
};

const namesText = (names: readonly string[]): string => {
  if (names.length === 0) return "no site";
  const shown = names.slice(0, NAMES_SHOWN_MAX).join(", ");
  return names.length > NAMES_SHOWN_MAX ? `${shown} and ${formatCount(names.length - NAMES_SHOWN_MAX)} more` : shown;
};

import { Download } from "lucide-preact";
import { DECIMAL, fileAddress, type ListQuery } from "../../daemon/data-api.js";
import { commandOf } from "../../daemon/write-entries.js";
import { CommandLine } from "../command-line.js";
import { useData } from "./data-context.js";
import { Menu } from "./menu.js";

export interface ExportMenuProps {
  readonly found: Pick<ListQuery, "search" | "typos" | "filter">;
  readonly name: string;
}

/** Renders the links for downloading all matching entries, and the equivalent `concordat export` commands. */
export const ExportMenu = ({ found, name }: ExportMenuProps) => {
  const { command } = useData();
  const { search, filter } = found;
  const file = name.replace(/[^\p{L}\p{N}-]+/gu, "-");
  return (
    <Menu label="Export" icon={Download}>
      <a href={fileAddress("csv", found)} download={`${file}.csv`}>
        CSV (for spreadsheets)
      </a>
      <a href={fileAddress("ndjson", found)} download={`${file}.ndjson`}>
        NDJSON (for scripts)
      </a>
      {search === undefined && !command.isProgram && (
        <>
          <CommandLine command={commandOf({ act: "export", filter, csv: true, comma: DECIMAL === "comma" }, command)} />
          <CommandLine command={commandOf({ act: "export", filter }, command)} />
        </>
      )}
    </Menu>
  );
};

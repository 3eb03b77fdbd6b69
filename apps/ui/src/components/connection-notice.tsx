import { sentence } from "../model/sentence.js";
import type { Connection } from "../model/view.js";
import { CommandLine } from "./command-line.js";

/** Warns that the web UI is showing stale data. Renders an empty element while the connection works. */
export const ConnectionNotice = ({
  connection,
  suffix,
  replicaName,
}: {
  readonly connection: Connection;
  readonly suffix: string;
  /** The replica's name, if the web UI is connected to an embedded replica instead of a daemon. */
  readonly replicaName: string | undefined;
}) => (
  <div role="alert" class="connection">
    {connection.kind === "daemon-gone" && (
      <section class="notice trouble">
        <h2>The daemon is not responding</h2>
        <p>
          {sentence(connection.message)} The status below was last updated before{" "}
          <time>{clock(connection.sinceMs)}</time>. This page will resume updating when the daemon is running again.
        </p>
        <CommandLine command={`concordat server${suffix}`} />
      </section>
    )}
    {connection.kind === "page-gone" && replicaName !== undefined && (
      <section class="notice trouble">
        <h2>The web UI for {replicaName} has stopped</h2>
        <p>
          The server for this page has not responded since <time>{clock(connection.sinceMs)}</time>. Start the server
          again, and open the new link that it prints.
        </p>
      </section>
    )}
    {connection.kind === "page-gone" && replicaName === undefined && (
      <section class="notice trouble">
        <h2>concordat ui has stopped</h2>
        <p>
          The server for this page has not responded since <time>{clock(connection.sinceMs)}</time>. The node itself may
          still be running. Run the command again, and open the new link that it prints.
        </p>
        <CommandLine command={`concordat ui${suffix}`} />
      </section>
    )}
    {connection.kind === "shut-out" && (
      <section class="notice">
        <h2>This link is no longer valid</h2>
        <p>
          Each link works only once, and its session expires 15 minutes after you close the page. To get a new link,
          run:
        </p>
        <CommandLine command={`concordat ui${suffix}`} />
      </section>
    )}
  </div>
);

const clock = (ms: number): string => new Date(ms).toLocaleTimeString();

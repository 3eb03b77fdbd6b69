import { addressOf } from "../../model/data/route.js";

/** Renders an entry's label as a link to its page. */
export const EntryLink = ({ uuid, children }: { readonly uuid: string; readonly children: string }) => (
  <a href={addressOf({ view: "entry", uuid })} title={uuid}>
    <bdi>{children}</bdi>
  </a>
);

"use client";

import { useClient } from "concordat/client/react";
import type { ReactNode } from "react";
import { GUEST, kinds } from "../../lib/kinds";
import { Notes } from "./notes";

export default function OfflinePage(): ReactNode {
  const db = useClient({ url: "/sync", user: GUEST.user, kinds });
  return db ? <Notes db={db} /> : <p>Loading…</p>;
}

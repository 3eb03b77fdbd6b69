import { createSync } from "concordat/http";
import { getDb } from "../../lib/db";
import { GUEST } from "../../lib/kinds";

export const POST = createSync(getDb, {
  rightsOf: () => ({ user: GUEST.user, reads: [GUEST.area], writes: [GUEST.area], kinds: ["note"] }),
});

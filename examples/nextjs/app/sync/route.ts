import { createSync } from "concordat/http";
import { getDb } from "../../lib/db";
import { GUEST } from "../../lib/kinds";

const sync = createSync(getDb, {
  rightsOf: () => ({ user: GUEST.user, reads: [GUEST.area], writes: [GUEST.area], kinds: ["note", "photo"] }),
});

export { sync as DELETE, sync as GET, sync as POST, sync as PUT };

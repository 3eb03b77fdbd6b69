import { createContext } from "preact";

/** Whether the user may make changes. A read-only web UI hides the buttons that the server would reject. */
export const CanAct = createContext(true);

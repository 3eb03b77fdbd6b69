import { createRoot } from "react-dom/client";
import { App } from "./app.tsx";
import { Welcome } from "./screens/welcome.tsx";
import { openSession, SessionContext } from "./session.ts";

const showFailure = (error: unknown) => root.render(<Welcome problem={String(error)} />);
const root = createRoot(document.getElementById("app") as HTMLElement, { onUncaughtError: showFailure });

const start = async (): Promise<void> => {
  const session = await openSession();
  root.render(<SessionContext value={session}>{session ? <App /> : <Welcome />}</SessionContext>);
};

start().catch(showFailure);

import { createContext, type ReactNode, use, useState } from "react";

type Work = () => Promise<unknown>;

const RunContext = createContext((_work: Work): void => {});

/** A group of `Action` buttons. The group is disabled while an action runs, so a double tap cannot sell twice. */
export const Actions = ({ onDone, children }: { onDone?: () => void; children: ReactNode }) => {
  const [isBusy, setIsBusy] = useState(false);
  const [problem, setProblem] = useState<string>();

  const run = (work: Work): void => {
    setIsBusy(true);
    setProblem(undefined);
    work()
      .then(onDone, (error: Error) => setProblem(error.message))
      .finally(() => setIsBusy(false));
  };

  return (
    <fieldset className="actions" disabled={isBusy}>
      {problem && <p role="alert">{problem}</p>}
      <RunContext value={run}>{children}</RunContext>
    </fieldset>
  );
};

interface ActionProps {
  work: Work;
  look?: "primary" | "secondary" | "danger";
  children: ReactNode;
}

export const Action = ({ work, look = "primary", children }: ActionProps) => {
  const run = use(RunContext);
  return (
    <button type="button" className={look} onClick={() => run(work)}>
      {children}
    </button>
  );
};

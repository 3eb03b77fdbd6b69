import { DaemonProblem, problemOf, rethrowWriteError } from "./daemon-problem.js";

export const post = (body?: object, headers: Readonly<Record<string, string>> = {}): RequestInit => ({
  method: "POST",
  ...(body && { headers: { "Content-Type": "application/json", ...headers }, body: JSON.stringify(body) }),
});

export const json = async <T>(path: string, init: RequestInit): Promise<T> => (await answer(path, init)).json();

/** Like `json`, but for a request that changes data. Rejects with `UnknownOutcome` if the response is lost. */
export const write = <T>(path: string, init: RequestInit): Promise<T> => json<T>(path, init).catch(rethrowWriteError);

/**
 * Sends a request and returns the successful response. Rejects with a `DaemonProblem`, or with the abort reason of the
 * signal.
 */
export const answer = async (path: string, init: RequestInit): Promise<Response> => {
  const response = await fetch(path, init).catch((error: unknown) => {
    if (init.signal?.aborted && error === init.signal.reason) throw error;
    throw new DaemonProblem("The server is not responding.", undefined, undefined);
  });
  if (response.ok) return response;
  throw await problemOf(response);
};

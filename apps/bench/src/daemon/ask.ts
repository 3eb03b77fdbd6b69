import { type Agent, request } from "node:http";
import { text } from "node:stream/consumers";

export interface Question {
  readonly path: string;
  readonly method?: "GET" | "POST";
  /** The request body, which is sent as JSON. */
  readonly body?: unknown;
}

export interface Answer {
  /** The time until the last byte of the response arrived. */
  readonly ms: number;
  readonly text: string;
}

/** Sends a request to a daemon's Unix socket. Throws if the response status is 400 or higher. */
export const ask = async (agent: Agent, socketPath: string, question: Question): Promise<Answer> => {
  const { path, method = "GET", body } = question;
  const started = performance.now();
  const answer = await new Promise<Answer & { readonly status: number }>((resolve, reject) => {
    const headers = { ...(body !== undefined && { "content-type": "application/json" }) };
    request({ agent, socketPath, path, method, headers }, (response) => {
      text(response).then(
        (read) => resolve({ ms: performance.now() - started, text: read, status: response.statusCode ?? 0 }),
        reject,
      );
    })
      .on("error", reject)
      .end(body === undefined ? undefined : JSON.stringify(body));
  });
  if (answer.status >= 400) throw new Error(`${method} ${path} failed with status ${answer.status}: ${answer.text}`);
  return answer;
};

/**
 * How often to recheck the token of a change feed. After the token is revoked, the feed can continue for this long,
 * plus the lifetime of the token cache.
 */
const LOOK_AGAIN_MS = 2_000;

export const isEventStream = (response: Response): boolean =>
  response.headers.get("content-type")?.startsWith("text/event-stream") === true;

export const endWhenRevoked = (response: Response, isValid: () => Promise<boolean>): Response => {
  if (response.body === null) return response;
  const revoked = new AbortController();
  const timer = setInterval(() => {
    isValid().then(
      (valid) => valid || revoked.abort(),
      () => revoked.abort(),
    );
  }, LOOK_AGAIN_MS).unref();
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  void response.body
    .pipeTo(writable, { signal: revoked.signal, preventAbort: true })
    .catch((error: unknown) => (revoked.signal.aborted ? writable.close() : writable.abort(error)))
    .catch(() => {})
    .finally(() => clearInterval(timer));
  return new Response(readable, response);
};

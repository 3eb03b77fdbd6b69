import { onAbort } from "@concordat/replica/portable";

export interface EventStreamOptions<Item> {
  /** The event ID from which a client resumes if the stream is interrupted before its first event. */
  readonly firstId?: string;
  /** Formats one server-sent event, including the blank line that ends it. */
  readonly render: (item: Item) => string;
  /** Called when the stream ends for any reason. It should close the source. */
  readonly onEnd: () => void;
  readonly heartbeatIntervalMs: number;
  /** Ends the stream when it aborts. */
  readonly stopping?: AbortSignal | undefined;
}

export const EVENT_STREAM_HEADERS = {
  "Content-Type": "text/event-stream",
  // Without these headers, proxies delay events to compress them, and nginx buffers several kilobytes.
  "Cache-Control": "no-store, no-transform",
  "X-Accel-Buffering": "no",
  "Content-Encoding": "identity",
};

/** An SSE comment that keeps proxies from closing the connection and detects disconnected clients. */
const HEARTBEAT = new TextEncoder().encode(":\n\n");

/**
 * Formats an event ID without data. Clients store the ID but do not dispatch an event, and lenient parsers treat the
 * leading comment as a heartbeat.
 */
const opening = (id: string): string => `:\nid: ${id}\n\n`;

/**
 * Converts `source` to server-sent events (HTML, section 9.2). It applies backpressure, so at most one event is
 * buffered. The stream starts reading the source immediately, and ends when the source does.
 */
export const eventStream = <Item>(
  source: AsyncIterable<Item>,
  { firstId, render, onEnd, heartbeatIntervalMs, stopping }: EventStreamOptions<Item>,
): ReadableStream<Uint8Array> => {
  const encoder = new TextEncoder();
  const items = source[Symbol.asyncIterator]();
  let first: Promise<IteratorResult<Item>> | undefined = items.next();
  // The stream awaits this promise only when the client reads. Until then, a rejection must not be reported as
  // unhandled.
  first.catch(() => undefined);
  let heartbeat: NodeJS.Timeout | undefined;
  const stopWatching = stopping && onAbort(stopping, onEnd);
  const end = (): void => {
    stopWatching?.();
    clearInterval(heartbeat);
    onEnd();
  };

  return new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(firstId === undefined ? HEARTBEAT : encoder.encode(opening(firstId)));
      heartbeat = setInterval(() => {
        if ((controller.desiredSize ?? 0) > 0) controller.enqueue(HEARTBEAT);
      }, heartbeatIntervalMs);
      heartbeat.unref();
    },
    async pull(controller) {
      try {
        const next = await (first ?? items.next());
        first = undefined;
        if (!next.done) return controller.enqueue(encoder.encode(render(next.value)));
        end();
        controller.close();
      } catch (error) {
        end();
        controller.error(error);
      }
    },
    cancel: end,
  });
};

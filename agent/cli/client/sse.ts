import { createParser } from 'eventsource-parser';

/** One message of a `text/event-stream`. */
export interface SseMessage {
  readonly event: string;
  readonly data: string;
  /** The last id that the stream sent, or an empty string. */
  readonly id: string;
}

/**
 * Parses server-sent events from the chunks of a response.
 *
 * @throws RangeError if an unfinished message grows beyond `maxChars`
 */
export async function* parseSse(chunks: AsyncIterable<Buffer | string>, maxChars: number): AsyncGenerator<SseMessage> {
  const decoder = new TextDecoder();
  const parsed: SseMessage[] = [];
  let lastId = '';
  const parser = createParser({
    maxBufferSize: maxChars,
    onEvent: ({ event = 'message', data, id = lastId }) => {
      lastId = id;
      parsed.push({ event, data, id });
    },
    onError: (cause) => {
      if (cause.type !== 'max-buffer-size-exceeded') return;
      throw new RangeError(`a server-sent event is longer than ${maxChars} characters`, { cause });
    },
  });
  for await (const chunk of chunks) {
    parser.feed(typeof chunk === 'string' ? chunk : decoder.decode(chunk, { stream: true }));
    yield* parsed.splice(0);
  }
}

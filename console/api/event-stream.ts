import { createParser, type EventSourceMessage } from 'eventsource-parser';

const MESSAGE_CHARS_MAX = 1024 * 1024;

/**
 * Returns a function that takes chunks of a `text/event-stream` and returns the messages that each chunk completes. Streams are read
 * with `fetch`, because the browser's `EventSource` cannot send a token.
 *
 * @throws ParseError from the returned function if a message exceeds the size limit
 */
export function eventStreamParser(): (chunk: string) => readonly EventSourceMessage[] {
  const messages: EventSourceMessage[] = [];
  const parser = createParser({
    maxBufferSize: MESSAGE_CHARS_MAX,
    onEvent: (message) => messages.push(message),
    onError: (error) => {
      if (error.type === 'max-buffer-size-exceeded') throw error;
    },
  });
  return (chunk) => {
    parser.feed(chunk);
    return messages.splice(0);
  };
}

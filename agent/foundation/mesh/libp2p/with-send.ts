import type { MessageStream } from '@libp2p/interface';

/** Returns a view of a connection that has another `send`. */
export function withSend(connection: MessageStream, send: MessageStream['send']): MessageStream {
  const get = (_: MessageStream, name: keyof MessageStream) => {
    if (name === 'send') return send;
    const member = connection[name];
    // The logger is a function with properties, which binding would lose.
    return typeof member === 'function' && name !== 'log' ? member.bind(connection) : member;
  };
  return new Proxy(connection, { get });
}

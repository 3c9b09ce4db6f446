import { type Message, msg } from '../../../../protocol/messages/message.ts';

const NAMED_MAX = 5;

/** Lists the first few of these names for a message, sorted and each once, and counts the others. */
export function nameSome(all: Iterable<string>): Message {
  const distinct = [...new Set(all)].sort();
  const names = distinct.slice(0, NAMED_MAX);
  const count = distinct.length - names.length;
  return count === 0 ? msg('hosts.names', { names }) : msg('hosts.names-and-more', { names, count });
}

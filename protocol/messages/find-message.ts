import type { MessageCode } from './english.ts';
import type { Message } from './template.ts';

const partsOf = ({ params }: Message): Message[] =>
  Object.values(params)
    .flat()
    .filter((param) => typeof param === 'object');

/** Returns the first message that has one of the codes: the message itself, or one among its parameters at any depth. */
export function findMessage(message: Message | undefined, ...codes: readonly MessageCode[]): Message | undefined {
  if (message === undefined || codes.some((code) => code === message.code)) return message;
  return partsOf(message).flatMap((part) => findMessage(part, ...codes) ?? [])[0];
}

/** Removes the messages with a code from the lists in a message, such as its lines. */
export function withoutMessage(message: Message, code: MessageCode): Message {
  const inItem = (item: string | number | Message) => (typeof item === 'object' ? withoutMessage(item, code) : item);
  const entries = Object.entries(message.params).map(([name, param]) => {
    if (typeof param !== 'object' || 'code' in param) return [name, inItem(param)];
    return [name, param.filter((item) => typeof item !== 'object' || item.code !== code).map(inItem)];
  });
  return { code: message.code, params: Object.fromEntries(entries) };
}

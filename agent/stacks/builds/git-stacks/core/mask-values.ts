import { fromDetail, type Message, toDetail } from '../../../../../protocol/messages/message.ts';
import { isPreviewVariable } from '../../../../../protocol/names.ts';
import type { StackNotice } from '../../../../../protocol/schemas/stacks/stack-document.ts';

/** A shorter value is part of many texts by chance. */
const VALUE_LENGTH_MIN = 4;
const NOTICES_KEPT = 20;
const NOTICE_LENGTH = 512;

type Item = string | number | Message;
export type Values = readonly (readonly [name: string, value: string])[];

/** Replaces the values of variables with their names. An error quotes what a file says after interpolation, and guests can read it. */
export function maskValues(message: Message, values: Values): Message {
  const hidden = values
    .filter(([name, value]) => value.length >= VALUE_LENGTH_MIN && !isPreviewVariable(name))
    .sort(([, a], [, b]) => b.length - a.length);
  const maskItem = (item: Item): Item => {
    if (typeof item === 'object') return mask(item);
    return typeof item === 'number'
      ? item
      : hidden.reduce((text, [name, value]) => replaceValue(text, name, value), item);
  };
  const mask = ({ code, params }: Message): Message => {
    const masked = Object.entries(params).map(([name, param]) => [
      name,
      Array.isArray(param) ? param.map(maskItem) : maskItem(param as Item),
    ]);
    return { code, params: Object.fromEntries(masked) };
  };
  return mask(message);
}

/** A long text has been cut, possibly within a value. Names are in lower case. */
function replaceValue(text: string, name: string, value: string): string {
  const placeholder = `\${${name}}`;
  const masked = text
    .split(value)
    .flatMap((part) => part.split(value.toLowerCase()))
    .join(placeholder);
  const cutAt = masked.indexOf(value.slice(0, 2 * VALUE_LENGTH_MIN));
  const isCut = cutAt >= 0 && value.startsWith(masked.slice(cutAt).replace(/…$/, ''));
  return (isCut ? masked.slice(0, cutAt) + placeholder : masked).slice(0, 8 * NOTICE_LENGTH);
}

/** Returns the notices that a push stores: its errors first, and then its warnings. */
export const storedNotices = (notices: readonly StackNotice[], values: Values): StackNotice[] =>
  ['error', 'warning']
    .flatMap((wanted) => notices.filter(({ level }) => level === wanted))
    .slice(0, NOTICES_KEPT)
    .map(({ level, at, ...detail }) => ({
      level,
      ...(at && { at }),
      ...toDetail(maskValues(fromDetail(detail), values), NOTICE_LENGTH),
    }));

import type { Values } from '../../../../../protocol/foundation/mask-text.ts';
import { textMaskOf } from '../../../../../protocol/foundation/mask-text.ts';
import { isPreviewVariable } from '../../../../../protocol/foundation/names.ts';
import { fromDetail, type Message, toDetail } from '../../../../../protocol/messages/message.ts';
import type { StackNotice } from '../../../../../protocol/schemas/stacks/stack-document.ts';

const NOTICES_KEPT = 20;
const NOTICE_LENGTH = 512;

type Item = string | number | Message;

/** Replaces the values of variables with their names. An error quotes what a file says after interpolation, and guests can read it. */
export function maskValues(message: Message, values: Values): Message {
  const maskText = textMaskOf(values.filter(([name]) => !isPreviewVariable(name)));
  const maskItem = (item: Item): Item => {
    if (typeof item === 'object') return mask(item);
    return typeof item === 'number' ? item : maskText(item).slice(0, 8 * NOTICE_LENGTH);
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

import { type Message, toDetail } from '../messages/message.ts';
import type { SourceLocation, StackNotice } from '../schemas/stacks/stack-document.ts';

export const notice = (level: StackNotice['level'], message: Message, at?: SourceLocation): StackNotice => ({
  level,
  ...(at && { at }),
  ...toDetail(message, 2_048),
});

/** Returns one notice about some names, or none if there are no names. */
export const noticeOf = (
  level: StackNotice['level'],
  names: readonly string[],
  message: (names: string[]) => Message,
): StackNotice[] => (names.length === 0 ? [] : [notice(level, message([...names]))]);

import { ShoalError } from '../../protocol/errors.ts';
import { type Message, msg } from '../../protocol/messages/message.ts';

/** The environment variables of an agent. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the error that stops an agent at startup. It names the variable, its value and what was expected. */
export const invalidSetting = (variable: string, value: string, expected: Message): ShoalError =>
  new ShoalError('invalid-request', msg('daemon.invalid-setting', { variable, value, expected }), {
    fieldErrors: [{ pointer: variable, detail: expected }],
  });

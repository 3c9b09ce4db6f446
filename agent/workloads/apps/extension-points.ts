import type { Message } from '../../../protocol/messages/message.ts';
import { HIDDEN, mapFreeText } from '../../foundation/access/core/hide-config.ts';
import { definePoint, defineProvider } from '../../foundation/lib/extensions.ts';

/** A later stack of the same name would inherit what is left, so a stack's record outlives everything in it. */
export const stackEmptyCheck = definePoint<(stack: string) => void>({
  name: 'apps.stackEmptyCheck',
  description: 'Keeps a removed stack while something is left in it, by throwing a ShoalError that says what',
});

/** Hosts quote the output of a container as it is, because they do not know the variables of its stack. */
export const outputMask = defineProvider<(stack: string, message: Message) => Message>({
  name: 'apps.outputMask',
  description: "Masks a stack's secrets and variables in the container output that a message quotes",
  // Any output could contain a secret.
  default: (_stack, message) => mapFreeText(message, (text, name) => (name === 'output' ? HIDDEN : text)),
});

import type { Lookup } from '../../../../../protocol/compose/project.ts';
import type { DeletedVariable } from '../../../../../protocol/compose/source/deleted-variables.ts';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import { createMask, maskText } from './mask.ts';
import type { Risk } from './risk.ts';

/** How many different defaults of one variable a plan lists. */
const DEFAULTS_MAX = 4;

/** Says what a place gets instead of a variable. A default is shown as it is written, unless it may be a credential. */
function describeUse({ name, at, fallback }: Lookup): Message {
  const place = `${at?.file}:${at?.line}`;
  if (fallback === undefined) return msg('sources.deleted-unset', { name, place });
  if (fallback === '') return msg('sources.deleted-empty', { name, place });
  // All that an env file has counts as a value.
  const mask = createMask([], /\.ya?ml$/.test(at?.file ?? '') ? [fallback] : []);
  return maskText(mask, fallback, name) === fallback
    ? msg('sources.deleted-default', { name, place, value: fallback })
    : msg('sources.deleted-hidden-default', { name, place });
}

/** Returns the risks of the variables that were deleted from an env file and are still used. They never name the deleted value. */
export const variableRisks = (deleted: readonly DeletedVariable[]): Risk[] =>
  deleted
    .flatMap(({ name, uses }) => {
      if (uses.length === 0) return msg('sources.deleted-other-file', { name });
      const different = new Map(uses.map((use) => [use.fallback, use]));
      return [...different.values()].slice(0, DEFAULTS_MAX).map(describeUse);
    })
    .map((message) => ({ kind: 'variable-deleted', message, needsConfirmation: true, blocksPush: true }));

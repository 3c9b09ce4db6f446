import { problemOf } from '../../../../../protocol/foundation/problem.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import { mapField } from '../step.ts';

interface Operation {
  readonly id?: string;
  readonly kind?: string;
  readonly state?: string;
  readonly stack?: string;
  readonly createdAt?: string;
  readonly input?: {
    readonly database?: string;
    readonly from?: { readonly volume?: string; readonly appVersion?: number };
    readonly to?: { readonly volume?: string };
  };
}

/** Converts the inputs of restores, imports and upgrades. */
export function convertOperation(operation: Operation): object {
  const { kind, state, input } = operation;
  if (kind === 'restore')
    return mapField(operation, 'input', (restore) =>
      mapField(restore, 'inPlace', (inPlace) =>
        'replacedApps' in inPlace ? inPlace : { ...inPlace, replacedApps: [] },
      ),
    );
  const isReplacement = kind === 'database-import' || kind === 'database-upgrade';
  return isReplacement && state === 'running' && input?.to?.volume !== undefined ? asFailed(operation) : operation;
}

/** Its steps have filled a volume of its own, which today's steps neither continue nor undo. Both volumes stay. */
function asFailed(operation: Operation): object {
  const { id, stack, createdAt, input: { database, from, to } = {} } = operation;
  const reason = msg('databases.ended-by-upgrade', {
    database: `${stack}/${database}`,
    volume: `${stack}/${to?.volume}`,
    version: from?.appVersion ?? 1,
  });
  return { ...operation, state: 'failed', finishedAt: createdAt, problem: problemOf('interrupted', reason, id) };
}

import { BuildRecord } from '../../../protocol/schemas/stacks/build.ts';
import { BuildDefinition } from '../../../protocol/schemas/stacks/build-definition.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Identifies a queue of builds: those of a definition, or a stack's uploads. */
export interface QueueId {
  readonly stack: string;
  readonly definition?: string | undefined;
}

/** Takes the place of the definition in the keys of uploads. It is not a valid name. */
const UPLOADS = '_';

export const definitionRecords = defineRecordKind({
  name: 'builddefs',
  schema: BuildDefinition,
  isPerStack: true,
  path: (stack: string, name: string) => `${stack}/${name}`,
  idOf: ({ stack, name }) => [stack, name] as const,
  topics: ['builds'],
  retention: { isBulk: true },
});

export const buildRecords = defineRecordKind({
  name: 'builds',
  schema: BuildRecord,
  isPerStack: true,
  path: ({ stack, definition = UPLOADS, id }: QueueId & { readonly id: string }) => `${stack}/${definition}/${id}`,
  idOf: (build) => [build] as const,
  topics: ['builds'],
  finalState: {
    isReached: ({ state }) => state !== 'queued' && state !== 'running',
    // Its image exists, and may be deployed already.
    precedenceOf: ({ state }) => Number(state === 'succeeded'),
  },
  retention: { isBulk: true },
});

/** Returns the prefix of a queue's builds. */
export const queuePrefix = ({ stack, definition = UPLOADS }: QueueId) => buildRecords.prefix(stack, definition);

/** Returns the key whose steward writes a queue's builds. */
export const queueKey = ({ stack, definition = UPLOADS }: QueueId) => definitionRecords.key(stack, definition);

/** Returns the queue in the key of a build, a definition, or a record of its triggers. */
export function queueIn(key: string): QueueId {
  const [, stack = '', definition] = key.split('/');
  return { stack, definition: definition === UPLOADS ? undefined : definition };
}

import { Build } from '../../../protocol/schemas/stacks/build.ts';
import { BuildDefinition } from '../../../protocol/schemas/stacks/build-definition.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Identifies a queue of builds: those of a definition, or a group's uploads. */
export interface QueueId {
  readonly group: string;
  readonly definition?: string | undefined;
}

/** Takes the place of the definition in the keys of uploads. It is not a valid name. */
const UPLOADS = '_';

export const definitionRecords = defineRecordKind({
  name: 'builddefs',
  schema: BuildDefinition,
  path: (group: string, name: string) => `${group}/${name}`,
  idOf: ({ group, name }) => [group, name] as const,
  topics: ['builds'],
  retention: { isBulk: true },
});

export const buildRecords = defineRecordKind({
  name: 'builds',
  schema: Build,
  path: ({ group, definition = UPLOADS, id }: QueueId & { readonly id: string }) => `${group}/${definition}/${id}`,
  idOf: (build) => [build] as const,
  topics: ['builds'],
  retention: { isBulk: true },
});

/** Returns the prefix of a queue's builds. */
export const queuePrefix = ({ group, definition = UPLOADS }: QueueId) => buildRecords.prefix(group, definition);

/** Returns the key whose steward writes a queue's builds. */
export const queueKey = ({ group, definition = UPLOADS }: QueueId) => definitionRecords.key(group, definition);

/** Returns the queue in the key of a build, a definition, or a record of its triggers. */
export function queueIn(key: string): QueueId {
  const [, group = '', definition] = key.split('/');
  return { group, definition: definition === UPLOADS ? undefined : definition };
}

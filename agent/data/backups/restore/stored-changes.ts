import { gunzipSync, gzipSync } from 'node:zlib';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { RestoreInput } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { RecordOf } from '../../../foundation/operations/core/operation-type.ts';
import type { RestoreChanges } from './core/changes.ts';
import { NO_CHANGES } from './core/changes.ts';
import type { RestoreDeps } from './deps.ts';
import { restoreChunkRecords } from './records.ts';

const PURPOSE = 'restore changes';

/** Compresses and encrypts the changes of a restore, which contain secrets. @throws ShoalError too-large */
export function encodeRestore({ cipher }: RestoreDeps, changes: RestoreChanges): string {
  const content = cipher.encrypt(gzipSync(JSON.stringify(changes)).toString('base64'), PURPOSE);
  if (content.length > limits.apiSpecBodyBytes) throw new ShoalError('too-large', msg('stacks.too-large'));
  return content;
}

/** Returns undefined until this member has all pieces, and their key. */
export function readRestore(
  { records, cipher }: RestoreDeps,
  { id, stack = '', input }: RecordOf<RestoreInput>,
): RestoreChanges | undefined {
  if (input.inPlace === undefined) return NO_CHANGES;
  const chunks = records.list(restoreChunkRecords.prefix(stack, id)).map(({ value }) => value);
  const content = chunks.map(({ text }) => text).join('');
  if (chunks.length !== chunks[0]?.count || cipher.lacksKeyFor(content)) return undefined;
  return JSON.parse(gunzipSync(Buffer.from(cipher.decrypt(content, PURPOSE), 'base64')).toString());
}

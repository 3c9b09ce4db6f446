import { gunzipSync, gzipSync } from 'node:zlib';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import type { ChangeSet, PinnedApp } from './core/change-set.ts';
import type { StacksDeps } from './deps.ts';
import { chunkRecords } from './records.ts';

type Reader = Pick<StacksDeps, 'cipher' | 'records'>;

const contentsOf = ({ document }: Pick<ChangeSet, 'document'>) =>
  document.apps.flatMap(({ spec }) => fromAllContainers(spec, ({ files }) => files)).map((file) => file.contentBase64);

/** A mounted file is in both the document and the source. The source refers to it by number, so that it counts once towards the limit. */
function serialize(changes: ChangeSet): string {
  const numbers = new Map(contentsOf(changes).map((content, index) => [content, index]));
  const files = changes.source?.files.map((file) => ({
    ...file,
    contentBase64: file.contentBase64 && (numbers.get(file.contentBase64) ?? file.contentBase64),
  }));
  return JSON.stringify({ ...changes, source: files && { ...changes.source, files } });
}

function deserialize(text: string): ChangeSet {
  const changes = JSON.parse(text);
  const contents = contentsOf(changes);
  for (const file of changes.source?.files ?? [])
    if (typeof file.contentBase64 === 'number') file.contentBase64 = contents[file.contentBase64];
  return changes;
}

const purposeOf = ({ records }: Reader, stack: string): string => `stack ${stackIdOf(records, stack)}`;

/** Compresses and encrypts a change set, which contains secrets. @throws ShoalError too-large */
export function encodeChanges(deps: Reader, stack: string, changes: ChangeSet): string {
  const content = deps.cipher.encrypt(gzipSync(serialize(changes)).toString('base64'), purposeOf(deps, stack));
  if (content.length > limits.apiSpecBodyBytes) throw new ShoalError('too-large', msg('stacks.too-large'));
  return content;
}

/** Reverses `encodeChanges`. Decryption proves that a member wrote the content. */
export const decodeChanges = (deps: Reader, stack: string, content: string): ChangeSet =>
  deserialize(gunzipSync(Buffer.from(deps.cipher.decrypt(content, purposeOf(deps, stack)), 'base64')).toString());

/** Reads the change set of an operation. @throws ShoalError not-ready */
export function readChanges(deps: Reader, stack: string, operationId: string): ChangeSet {
  const chunks = deps.records.list(chunkRecords.prefix(stack, operationId)).map(({ value }) => value);
  if (chunks.length !== chunks[0]?.count) throw new ShoalError('not-ready', msg('catalog.not-synced'));
  return decodeChanges(deps, stack, chunks.map(({ text }) => text).join(''));
}

/** Returns the change set of the deploy that a stack runs, if it has one. @throws ShoalError not-ready */
export function latestChanges(deps: Reader, stack: string): ChangeSet | undefined {
  const deployState = deployStateOf(deps.records, stack);
  const operationId = deployState?.isRemoved ? undefined : deployState?.retained.at(-1);
  return operationId && readChanges(deps, stack, operationId);
}

/** Returns the apps of the deploy that a stack runs, or none if it has no source. @throws ShoalError not-ready */
export const latestStackApps = (deps: Reader, stack: string): readonly PinnedApp[] =>
  latestChanges(deps, stack)?.document.apps ?? [];

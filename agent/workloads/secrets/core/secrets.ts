import { ulid } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Secret, SecretRecord, SecretVersionRecord } from '../../../../protocol/schemas/workloads/secret.ts';
import { readStacks } from '../../../foundation/catalog/core/reading.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { putStack, readStack } from '../../apps/core/stacks.ts';
import { secretRecords, secretVersionRecords } from '../records.ts';
import { appsBySecret, liveSecret, liveSecrets, NAMES_LISTED_MAX } from './usage.ts';

/** Returns a secret's versions, oldest first. If both sides of a partition used a number, the later version gets the next one. */
export function versionsOf(view: CatalogView, stack: string, name: string): readonly SecretVersionRecord[] {
  let number = 0;
  return view.list(secretVersionRecords.prefix(stack, name)).map(({ value }) => {
    number = Math.max(value.number, number + 1);
    return { ...value, number };
  });
}

const keyOf = ({ stack, name, id }: SecretVersionRecord) => secretVersionRecords.key(stack, name, id);

/** Returns the write that deletes a version. */
export const dropVersion = (version: SecretVersionRecord): Write => ({ key: keyOf(version), value: undefined });

/** Lists the secrets of one stack or of all stacks, without their values. */
export function listSecrets(view: CatalogView, stack?: string): readonly Secret[] {
  return readStacks(view, secretRecords, stack, (owner) => {
    const secrets = liveSecrets(view, owner);
    const apps = appsBySecret(view, owner);
    return secrets.map((secret) => describe(secret, versionsOf(view, owner, secret.name), apps.get(secret.name)));
  });
}

function describe(
  { stack, name, createdAt }: SecretRecord,
  stored: readonly SecretVersionRecord[],
  apps: readonly string[] = [],
): Secret {
  const versions = stored.map(({ number, createdAt, createdBy }) => ({ number, createdAt, createdBy })).reverse();
  const { number: version = 0, createdAt: updatedAt = createdAt } = versions[0] ?? {};
  return { stack, name, version, versions, apps: [...apps], createdAt, updatedAt };
}

const notFound = (secret: string): Refused => refuse('not-found', msg('secrets.not-found', { secret }));

/** Returns the value that a command sets, or undefined if it reuses a version that does not exist. */
export const encryptedValueOf = (command: CommandOf<'secret.set'>, versions: readonly SecretVersionRecord[]) =>
  command.encrypted ?? versions.find(({ number }) => number === command.fromVersion)?.encrypted;

/** Adds a version to a secret, and drops the oldest ones. Creates the secret and its stack if needed. */
export function setSecret(command: CommandOf<'secret.set'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, secret: name } = command;
  const before = liveSecret(view, stack, name);
  if (before === undefined && liveSecrets(view, stack).length >= limits.secretsPerStack)
    return refuse('conflict', msg('secrets.too-many', { max: limits.secretsPerStack }));
  const newStack =
    readStack(view, stack) === undefined ? putStack({ kind: 'stack.put', stack }, view, context) : undefined;
  if (newStack?.ok === false) return newStack;
  const stored = versionsOf(view, stack, name);
  // What remains of a deleted secret is not part of a new one with the same name.
  const earlier = before === undefined ? [] : stored;
  const encrypted = encryptedValueOf(command, earlier);
  if (encrypted === undefined) return versionNotFound(command, earlier);
  const version: SecretVersionRecord = {
    stack,
    name,
    ...nextIdentity(stored.at(-1), context),
    number: (earlier.at(-1)?.number ?? 0) + 1,
    createdBy: context.actor.id,
    encrypted,
  };
  const kept = [...earlier, version].slice(-limits.secretVersions);
  const secret = before ?? { stack, name, createdAt: version.createdAt };
  const primaryKey = secretRecords.key(stack, name);
  const writes = [
    ...(newStack?.writes ?? []),
    // Written even if it is unchanged, so that this command wins over an earlier deletion across a partition.
    { key: primaryKey, value: secret },
    ...kept.filter((one) => view.get(keyOf(one))?.number !== one.number).map((value) => ({ key: keyOf(value), value })),
    ...stored.filter((one) => !kept.includes(one)).map(dropVersion),
  ];
  return { ok: true, writes, body: describe(secret, kept, appsBySecret(view, stack).get(name)), primaryKey };
}

/** Returns an id that sorts after the last version's, even if an earlier steward's clock was ahead. */
function nextIdentity(last: SecretVersionRecord | undefined, { nowMs, rng }: DecideContext) {
  const ms = Math.max(nowMs, (Date.parse(last?.createdAt ?? '') || 0) + 1);
  return { id: ulid(ms, rng), createdAt: new Date(ms).toISOString() };
}

function versionNotFound(
  { stack, secret: name, fromVersion: version = 0 }: CommandOf<'secret.set'>,
  earlier: readonly SecretVersionRecord[],
): Refused {
  const secret = `${stack}/${name}`;
  if (earlier.length === 0) return notFound(secret);
  const message = msg('secrets.version-not-found', { secret, version, versions: earlier.map(({ number }) => number) });
  return refuse('not-found', message, [{ pointer: '/fromVersion', detail: msg('apps.field-no-version') }]);
}

/** Deletes a secret that no app uses. Its current version is kept for a while: see `deleted-secrets.ts`. */
export function deleteSecret(command: CommandOf<'secret.delete'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, secret: name } = command;
  const secret = `${stack}/${name}`;
  const before = liveSecret(view, stack, name);
  if (before === undefined) return notFound(secret);
  const apps = appsBySecret(view, stack).get(name) ?? [];
  if (apps.length > 0)
    return refuse(
      'conflict',
      msg('secrets.in-use', { secret, count: apps.length, apps: apps.slice(0, NAMES_LISTED_MAX) }),
    );
  const primaryKey = secretRecords.key(stack, name);
  const writes = [
    { key: primaryKey, value: { ...before, deletedAt: timestamp(context) } },
    ...versionsOf(view, stack, name).slice(0, -1).map(dropVersion),
  ];
  return { ok: true, writes, body: {}, primaryKey };
}

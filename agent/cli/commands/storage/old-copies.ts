import type { Command } from 'commander';
import type { OldCopy } from '../../../../protocol/schemas/storage/old-copy.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseAppName } from '../../parse/values.ts';
import { parseVolumeName } from '../../parse/volume.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';

export function addSwitchCommand(volume: Command, handle: Handle): void {
  const command = volume
    .command('switch')
    .description('Restart the replicas of a volume on an old copy, and keep the current data as an old copy')
    .argument('<stack/volume>')
    .option('--to <copy>', 'The id or host of the old copy, if there are several');
  handle(withConfirmFlags(withDetachFlag(command)), switchVolume);
}

/** Describes an old copy in one line of `volume show` or `db show`. */
export const oldCopyText = (copy: OldCopy): string =>
  [
    `${copy.dockerName} on ${copy.hostName}`,
    copy.sizeBytes !== undefined && formatBytes(copy.sizeBytes),
    copy.image,
    copy.isSecondHistory && 'may have newer writes',
    copy.writtenAt && `last written ${copy.writtenAt}`,
    `kept until ${copy.expiresAt ?? 'you delete it'}`,
    copy.id && `id ${copy.id}`,
  ]
    .filter(Boolean)
    .join(', ');

async function switchVolume(
  session: Session,
  flags: ConfirmFlags & DetachFlag & { readonly to?: string },
  args: readonly string[],
): Promise<void> {
  const [text] = positionals(args);
  const api = await session.api();
  const volume = await api.call('getVolume', { params: parseVolumeName(text) });
  if (flags.to === volume.hostName && !volume.oldCopies.some(({ hostName }) => hostName === flags.to))
    return session.done(`the copy of ${text} on ${flags.to} is already current`);
  const { params, hostName } = await findOldCopy(session, text, flags.to ?? '');
  const consequence = `This restarts the apps of ${text} on its old copy on ${hostName}. The data that they use now is kept as an old copy.`;
  await confirm(session, flags, text, consequence);
  await followOperation(session, flags, await api.send('switchToOldCopy', { params, body: {} }), '');
}

async function findOldCopy(session: Session, text: string, wanted: string) {
  const params = parseVolumeName(text);
  const { oldCopies }: Volume = await (await session.api()).call('getVolume', { params });
  const [copy, other] = oldCopies.filter(({ id, hostName }) => ['', id, hostName].includes(wanted));
  const ids = oldCopies.map(({ id, hostName }) => `${id} (${hostName})`).join(', ');
  const next = `shoal volume show ${text}`;
  if (copy === undefined) throw usageError(`${text} has no ${wanted ? `old copy '${wanted}'` : 'old copies'}`, next);
  if (other !== undefined) throw usageError(`${text} has several old copies; give the id of one: ${ids}`, next);
  return { ...copy, params: { ...params, copy: copy.id } };
}

/** Turns an old copy, which `source` names as `VOLUME` or `VOLUME:COPY`, into a new volume of the same stack. */
export async function convertOldCopy(session: Session, text: string, source: string): Promise<void> {
  const { stack, volume } = parseVolumeName(text);
  const name = parseAppName(volume, 'volume');
  const [, from = '', wanted = ''] = /^([^:]*):?(.*)$/.exec(source) ?? [];
  const path = from.includes('/') ? from : `${stack}/${from}`;
  if (parseVolumeName(path).stack !== stack)
    throw usageError(`--from-old-copy must name a volume in the stack ${stack}`);
  const { params, hostName } = await findOldCopy(session, path, wanted);
  await (await session.api()).call('convertOldCopy', { params, body: { name } });
  session.done(`the old copy on ${hostName} is now the volume ${params.stack}/${name}`);
}

/** Deletes an old copy. `wanted` is its id or its host, or empty if the volume has only one. */
export async function removeOldCopy(
  session: Session,
  flags: ConfirmFlags,
  text: string,
  wanted: string,
): Promise<void> {
  const { params, hostName, isSecondHistory } = await findOldCopy(session, text, wanted);
  const warning = isSecondHistory
    ? ` It may have writes that no other copy has. If ${hostName} is cut off and writes to it again, it is kept.`
    : '';
  await confirm(session, flags, text, `This permanently deletes the old copy of ${text} on ${hostName}.${warning}`);
  await (await session.api()).call('deleteOldCopy', { params });
  session.done(`old copy of ${text} on ${hostName} removed`);
}

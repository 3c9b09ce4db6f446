import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError, nextStep } from '../../cli-error.ts';
import { positionals } from '../../command-module.ts';
import { lostNameServersWarning } from '../../dns-checks.ts';
import { type ConfirmFlags, confirm } from '../../flags/confirm.ts';
import type { Session } from '../../session.ts';
import { formatAge } from '../../view/format.ts';
import { hostStatusText } from '../../view/host-status.ts';
import { lostVolumesWarning } from '../../volume-notes.ts';

/** Returns the advice that follows the removal of a host that may be in other hands. */
export const rotateKeysAdvice = (name: string): string =>
  `shoal mesh key rotate --ca   (${name} still knows the mesh key and the key of the CA)`;

/** Lists the membership records, which include those of evicted hosts. */
export async function listMembers(session: Session): Promise<void> {
  const api = await session.api();
  const nowMs = Date.now();
  session.table(
    [
      { title: 'HOST', cell: (member) => member.name },
      { title: 'STATE', cell: hostStatusText, isState: true },
      { title: 'AGE', cell: (member) => formatAge(member.joinedAt, nowMs), isNumber: true },
      { title: 'ADDRESSES', cell: (member) => member.addresses.join(' ') },
      { title: 'ID', cell: (member) => member.hostId },
    ],
    await api.list('listMembers'),
    (member) => member.hostId,
    'no members',
  );
}

/** Removes a member without a drain, and records a reason. */
export async function evictMember(
  session: Session,
  flags: ConfirmFlags & { readonly reason: string },
  args: readonly string[],
) {
  const [text] = positionals(args);
  const api = await session.api();
  const found = (await api.list('listMembers')).filter(
    (member) => member.hostId === text || (member.name === text && member.status !== 'evicted'),
  );
  const [member, other] = found;
  if (member === undefined)
    throw new CliError(exitCodes.notFound, `member ${text} not found`, { next: 'shoal host ls --members' });
  if (other !== undefined) {
    throw new CliError(exitCodes.conflict, `several members are named ${text}`, {
      next: `shoal host rm ${member.hostId} --force`,
    });
  }
  const losses =
    (await lostVolumesWarning(session, member.hostId)) + (await lostNameServersWarning(api, member.hostId));
  await confirm(session, flags, member.name, `This permanently evicts ${member.name} from the mesh.${losses}`);
  await api.call('evictMember', { params: { member: member.hostId }, body: { reason: flags.reason } });
  session.done(`member ${member.name} evicted; ${nextStep('evicted')}`);
  session.suggest(rotateKeysAdvice(member.name));
}

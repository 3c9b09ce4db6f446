import type { Session } from '../../session.ts';
import { formatAge } from '../../view/format.ts';
import { hostStatusText } from '../../view/host-status.ts';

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
      { title: 'AGENT', cell: hostStatusText, isState: true },
      { title: 'AGE', cell: (member) => formatAge(member.joinedAt, nowMs), isNumber: true },
      { title: 'ADDRESSES', cell: (member) => member.addresses.join(' ') },
      { title: 'ID', cell: (member) => member.hostId },
    ],
    await api.list('listMembers'),
    (member) => member.hostId,
    'no members',
  );
}

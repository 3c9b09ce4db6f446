import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ReleaseArchive } from '../../../../protocol/schemas/fleet/release.ts';
import { type CatalogView, refuse, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { archiveRecords } from '../records.ts';

/** Checks whether a host may run an archive without an admin's confirmation. */
export const isTrusted = ({ signedBy }: ReleaseArchive, pinnedKey: string | undefined): boolean =>
  pinnedKey === undefined || signedBy === pinnedKey;

/** Records the signer of archives. The member that received the signature has verified it. */
export function recordSigner({ archives, signedBy }: CommandOf<'release.verify'>, view: CatalogView): Verdict {
  const writes = archives
    .flatMap((sha256) => view.get(archiveRecords.key(sha256)) ?? [])
    .map((archive) => ({ key: archiveRecords.key(archive.sha256), value: { ...archive, signedBy } }));
  const [first] = writes;
  if (first === undefined) return refuse('not-found', msg('releases.nothing-signed'));
  return { ok: true, writes, body: {}, primaryKey: first.key };
}

import type { HostId } from '../../protocol/ids.ts';
import { replaceRootToken } from '../foundation/access/core/root-tokens.ts';
import { catalogViewOf } from '../foundation/catalog/catalog.ts';
import { readIfPresent } from '../foundation/lib/local-files.ts';
import { systemClock } from '../foundation/lib/system-clock.ts';
import type { Services } from './assemble.ts';
import { dataFiles, writeAdminToken } from './data-dir.ts';

/** Writes a new `admin.token` if the file is missing or was revoked. It needs no other member, so root is never locked out. */
export async function ensureRootToken(
  dataDir: string,
  { hostId, name }: { readonly hostId: HostId; readonly name: string },
  { platform, catalog }: Services,
): Promise<void> {
  const stored = await readIfPresent(dataFiles.adminToken(dataDir));
  if (stored !== undefined && (await platform.authenticate(stored.toString().trim())) !== undefined) return;
  const fields = {
    hostId,
    createdAt: new Date(systemClock.nowMs()).toISOString(),
    ...(await writeAdminToken(dataDir)),
  };
  await catalog.commit(catalog.draft(replaceRootToken(catalogViewOf(catalog), name, fields)));
}

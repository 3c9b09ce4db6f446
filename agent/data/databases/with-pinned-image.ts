import type { AppsPlatform, ImageUser } from '../../workloads/apps/api.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import type { SavedServer } from './core/saved-server.ts';

/** Resolves the image of a server that did not run in its version during the backup. A missing one then fails before anything changes. */
export async function withPinnedImage<T extends Partial<SavedServer>>(
  platform: Pick<AppsPlatform, 'images'>,
  { hasLostPin, ...database }: T,
  { actor, signal }: Omit<ImageUser, 'stack'>,
): Promise<Omit<T, 'hasLostPin'>> {
  const { server } = database;
  if (server === undefined || !hasLostPin) return database;
  const pin = await resolveSpec(platform, { image: server.spec.image }, { actor, signal, stack: server.stack });
  return { ...database, server: { ...server, ...pin } };
}

import type { Volume } from '../../protocol/schemas/storage/volume.ts';
import { CliError } from './cli-error.ts';
import type { AppName } from './parse/values.ts';
import type { Session } from './session.ts';
import { printableLine } from './view/format.ts';
import { stillRespondsWarning, volumeNames } from './view/volumes.ts';

type VolumeFilter = Partial<Record<'stack' | 'app' | 'host', string | undefined>>;

/** Lists volumes for a note in another command's output. That command succeeds even if they cannot be listed. */
export async function relatedVolumes(session: Session, query: VolumeFilter = {}): Promise<readonly Volume[]> {
  try {
    return await (await session.api()).list('listVolumes', { query });
  } catch (error) {
    if (error instanceof CliError) return [];
    throw error;
  }
}

/** Reports which paths that the app's image declares as `VOLUME` became which volumes. */
export async function noteImageVolumes(session: Session, name: AppName): Promise<void> {
  const volumes = (await relatedVolumes(session, name)).filter(({ image }) => image?.app === name.app);
  for (const [path, found] of Map.groupBy(volumes, ({ image }) => printableLine(image?.path ?? ''))) {
    const more = found.length > 1 ? ` and ${found.length - 1} more, one per replica` : '';
    session.info(
      `the image declares VOLUME ${path}: its data is kept in volume ${volumeNames(found.slice(0, 1))}${more}`,
    );
    session.info(`  if the data is temporary, use shoal deploy --scratch ${path}`);
  }
}

/** Returns a sentence to append to the confirmation of a host's removal, or an empty string if it has no volumes. */
export async function lostVolumesWarning(session: Session, host: string): Promise<string> {
  const volumes = await (await session.api()).list('listVolumes', { query: { host } });
  return volumes.length === 0
    ? ''
    : ` The mesh loses the volumes on it: ${volumeNames(volumes)}.${stillRespondsWarning(volumes[0])}`;
}

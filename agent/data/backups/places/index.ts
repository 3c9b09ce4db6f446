import { isAborted, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type DataRef, IN_MESH } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { blobsOfBackup } from '../../../storage/archives/core/archives-of.ts';
import { openTarget } from '../deps.ts';
import type { PlacesDeps } from './deps.ts';
import { checkMeshRoom, meshPlace } from './mesh/mesh-place.ts';
import type { Place, Places } from './place.ts';
import { withTargetName } from './restic/restic-errors.ts';
import { type Repositories, ResticPlace } from './restic/restic-place.ts';
import { TarIndexes } from './tar/tar-index.ts';

export type { PlacesAdapters } from './deps.ts';

export interface PlacesServices {
  readonly places: Places;
}

export const placesModule = {};

/** Creates the places that keep backups: the mesh, and each backup target. */
export function createPlacesModule(deps: PlacesDeps): { services: PlacesServices } {
  const { catalog, cipher, restic } = deps;
  const { peers } = deps.meshBlobs;
  const records = catalogViewOf(catalog);
  const indexes = new TarIndexes(deps.clock);
  const mesh = meshPlace(deps, indexes);
  deps.diskShortage.whileShort('agent', async () => {
    const bytes = await restic.clearCache();
    if (bytes > 0) deps.recordCleanup([msg('runtime.removed-backup-cache', { size: formatBytes(bytes) })]);
  });
  function repositoriesOf(place: string): Repositories {
    const { repository } = openTarget({ records, cipher }, place);
    return { place, of: () => repository, backUp: (request, { signal }) => restic.backUp(repository, request, signal) };
  }
  const get = (name: string): Place => (name === IN_MESH ? mesh : new ResticPlace(deps, repositoriesOf(name), indexes));
  const places: Places = {
    get,
    checkRoom: (owner, next) => checkMeshRoom(deps, owner, next),
    holdersOf(record) {
      const hostIds = new Set(blobsOfBackup(records, record).flatMap(({ digest }) => peers.holdersOf(digest)));
      return [...hostIds].map((hostId) => peers.nameOf(hostId)).sort();
    },
    async firstOf({ refs }, use) {
      const failures = new Map<string, ShoalError>();
      for (const ref of refs.toSorted((a, b) => rankOf(a) - rankOf(b))) {
        try {
          return await use(get(ref.place), ref);
        } catch (error) {
          if (!(error instanceof ShoalError)) throw error;
          const shown = withTargetName(ref.place, error);
          if (shown !== error) deps.log.warn({ error, place: ref.place }, 'cannot read the data of a backup');
          if (isFinal(error)) throw shown;
          failures.set(ref.place, shown);
        }
      }
      throw combine(failures);
    },
  };
  return { services: { places } };
}

/** The mesh is read first, unless it has lost some of the data. */
function rankOf({ place, lostAt }: DataRef): number {
  if (lostAt !== undefined) return 2;
  return place === IN_MESH ? 0 : 1;
}

/** Checks whether every other place would fail in the same way. */
const isFinal = ({ code, codedMessage }: ShoalError): boolean =>
  isAborted({ code }) || code === 'disk-full' || /^archives\.(no-file|not-a-file|bad-name)$/.test(codedMessage.code);

function combine(failures: ReadonlyMap<string, ShoalError>): ShoalError {
  const [first = new ShoalError('not-found', msg('archives.not-in-place'))] = failures.values();
  if (failures.size <= 1) return first;
  const sentences = [...failures].map(([label, error]) => msg('common.labelled', { label, text: error.codedMessage }));
  return new ShoalError(first.code, msg('common.sentences', { sentences }));
}

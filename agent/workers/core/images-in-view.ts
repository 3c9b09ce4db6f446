import { imagesOf } from '../../../protocol/extra-containers.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { versionRecords } from '../../apps/records.ts';
import type { WorkerScope } from './scope.ts';
import { workerView } from './view.ts';

/** Returns the resolved images of the versions in a worker's view, with those of their sidecars and init containers. */
export const imagesInView = (scope: WorkerScope): string[] =>
  [...workerView(scope).records.values()]
    .filter(({ key }) => versionRecords.owns(key))
    .flatMap(({ value }) => imagesOf(value as Version))
    .flatMap(({ resolvedImage }) => resolvedImage ?? []);

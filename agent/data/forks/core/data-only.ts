import { EMPTY_SOURCE } from '../../../../protocol/compose/source/stack-source.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import type { ChangeSet, PinnedDocument, StoredSource } from '../../../stacks/deploys/core/change-set.ts';

/** Lists the volumes that only hold files of the stack's source, because no app can write to them. */
export function readOnlyDirectoriesOf({ volumes = [], apps }: PinnedDocument): string[] {
  const mounts = apps.flatMap(({ spec }) => fromAllContainers(spec, (container) => container.volumes));
  const isWritten = (volume: string) => mounts.some(({ name, readOnly }) => name === volume && !readOnly);
  return volumes.flatMap(({ name, seed }) => (seed && !isWritten(name) ? name : []));
}

/** Reduces the first deploy of a fork to nothing but the variables that open its databases. Other files are deployed on its data later. */
export function withoutApps(changes: ChangeSet, { variables }: StoredSource, kept: ReadonlySet<string>): ChangeSet {
  const source: StoredSource = {
    ...EMPTY_SOURCE,
    variables: variables.flatMap(({ fileValue: _, ...variable }) =>
      kept.has(variable.name) && variable.value !== undefined ? { ...variable, origin: 'set' as const } : [],
    ),
  };
  const { before, rollsBack } = changes;
  return {
    document: { apps: [] },
    source,
    setup: [],
    apps: [],
    baselines: [],
    undoFirst: [],
    undoLast: [],
    before,
    rollsBack,
    existingVolumes: [],
  };
}

import type { LogScope } from '../../../../protocol/schemas/inspection/logs.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import type { OpenFolder } from '../../../foundation/lib/folder.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { oldestMsOf } from './batches.ts';
import { HistoryCollector, type HistoryCollectorDeps, loggingContainersOf } from './history-collector.ts';
import { HistoryReader, type HistoryReaderDeps } from './history-reader.ts';
import { HistorySource, type HistorySourceDeps } from './history-source.ts';
import { HistoryWriter, type HistoryWriterDeps } from './history-writer.ts';
import { type LogStorage, SegmentStore } from './segment-store.ts';

type LogHistoryDeps = Omit<
  HistoryWriterDeps & HistoryCollectorDeps & HistorySourceDeps & HistoryReaderDeps,
  'files' | 'writer' | 'source' | 'ownerOfApp' | 'containerNames' | 'stackIdOf'
> &
  Pick<CatalogServices, 'catalog'> & { readonly openFolder: OpenFolder };

/** Creates the services that keep the history of this host's containers, and search those of all hosts. */
export function createLogHistory(base: LogHistoryDeps, storage: LogStorage) {
  const { catalog, teamOf, clock, openFolder } = base;
  const uidOf = ({ stack, app }: { stack: string; app: string }) => catalog.get(appRecords.key(stack, app))?.value.uid;
  /** A later team or stack with the same name is another owner. */
  const ownerOf = (stack: string): string => {
    const team = teamOf(stack);
    const ofTeam = team === undefined ? '' : `${team} ${catalog.get(teamRecords.key(team))?.value.createdAt}`;
    return hashHex(ofTeam) + hashHex(catalog.get(stackRecords.key(stack))?.value.createdAt ?? ofTeam);
  };
  /** An app has only its own history. That of deleted apps is for mesh admins, and for the stack or the team that had them. */
  const scopeOf = (app: { stack: string; app: string }, isGuest: boolean): LogScope => {
    const appUid = uidOf(app);
    if (appUid !== undefined) return { appUid };
    return isGuest ? { owner: ownerOf(app.stack) } : {};
  };
  const deps = {
    ...base,
    files: new SegmentStore({ ...storage, folder: openFolder('log-history'), clock, oldestMsOf }),
    stackIdOf: (stack: string) => stackIdOf(catalogViewOf(catalog), stack),
    containerNames: () => new Set(loggingContainersOf(base.containers()).map(({ name }) => name)),
  };
  const writer = new HistoryWriter({
    ...deps,
    ownerOfApp: (container) => (uidOf(container) === container.appUid ? ownerOf(container.stack) : undefined),
  });
  const source = new HistorySource({ ...deps, writer });
  const collector = new HistoryCollector({ ...deps, writer });
  return { writer, collector, source, scopeOf, reader: new HistoryReader({ ...deps, source }) };
}

import { ownerRecords } from '../../../foundation/access/records.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import type { OpenFolder } from '../../../foundation/lib/folder.ts';
import type { IngressServices } from '../../../traffic/ingress/index.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { type LogStorage, SegmentStore } from '../history/segment-store.ts';
import { AccessReader, type AccessReaderDeps } from './access-reader.ts';
import { AccessSource, type AccessSourceDeps } from './access-source.ts';
import { AccessWriter, type AccessWriterDeps } from './access-writer.ts';

type AccessLogsDeps = Omit<AccessWriterDeps & AccessSourceDeps & AccessReaderDeps, 'files' | 'records' | 'source'> &
  Pick<CatalogServices, 'catalog'> &
  Pick<IngressServices, 'loggedRoutes'> & { readonly openFolder: OpenFolder };

/** Creates the services that store this host's access log, and read those of all hosts. */
export function createAccessLogs(base: AccessLogsDeps, storage: LogStorage) {
  const { catalog, loggedRoutes, openFolder } = base;
  const files = new SegmentStore({ ...storage, folder: openFolder('access-logs'), clock: base.clock });
  const deps = { ...base, files, records: catalogViewOf(catalog) };
  const writer = new AccessWriter(deps);
  loggedRoutes.on((routes) => writer.setRoutes(routes));
  catalog.onChange((keys) => {
    if (keys.some((key) => appRecords.owns(key) || ownerRecords.owns(key))) writer.appsChanged();
  });
  return { writer, reader: new AccessReader({ ...deps, source: new AccessSource(deps) }) };
}

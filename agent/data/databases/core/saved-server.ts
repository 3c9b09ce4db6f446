import { dataPathOf, majorVersionOf } from '../../../../protocol/data/database-engines.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { Recreation } from '../../../stacks/deploys/core/plan-apps.ts';
import { withData } from './specs.ts';

export interface SavedServer {
  readonly server: Recreation;
  /** True if its digest was that of another version. `withPinnedImage` then resolves it again. */
  readonly hasLostPin: boolean;
}

/** Returns the deploy of a database's server with another record. Its saved app may be halfway through an import or an upgrade. */
export function serverFor(deploy: Recreation, saved: DatabaseRecord, record: DatabaseRecord): SavedServer {
  const { resolvedImage, platforms: _platforms, ...unpinned } = deploy;
  const version = majorVersionOf(saved.engine, deploy.spec.image);
  const path = dataPathOf(saved.engine, version ?? saved.version);
  const volumes = (deploy.spec.volumes ?? []).filter(({ target }) => target !== path);
  const isSame = version === record.version;
  const image = isSame ? deploy.spec.image : record.image;
  const spec = withData({ ...deploy.spec, volumes }, saved, { ...record, image });
  return { server: { ...(isSame ? deploy : unpinned), spec }, hasLostPin: !isSame && resolvedImage !== undefined };
}

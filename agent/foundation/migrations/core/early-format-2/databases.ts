import { withoutUndefined } from '../../../../../protocol/foundation/setting-reader.ts';
import { isObject } from '../step.ts';

/** A volume, and what can read its data. */
interface OldData {
  readonly volume: string;
  readonly version: string;
  readonly image: string;
  readonly databaseName: string;
  readonly pgdata?: string;
}

/** A database whose own record said what its volume holds. Each import or upgrade gave it another volume. */
export interface OldDatabase extends OldData {
  readonly stack: string;
  readonly name: string;
  readonly engine: string;
  readonly user: string;
  readonly keptVolumes: readonly OldData[];
  readonly ha?: { readonly primary?: object };
}

export const isOldDatabase = (value: object): value is OldDatabase =>
  'keptVolumes' in value &&
  !('firstContents' in value) &&
  Array.isArray(value.keptVolumes) &&
  value.keptVolumes.every(isObject);

/** Returns what a volume of a database holds. That of a kept volume is always the data of a single server. */
export function contentsOf({ name, engine, user }: OldDatabase, { version, image, databaseName, pgdata }: OldData) {
  return { name, engine, version, image, databaseName, user, ...withoutUndefined({ pgdata }) };
}

/** Converts a database's own record, and leaves out its kept volumes. */
export function convertDatabase(old: OldDatabase) {
  const { engine, version, image, databaseName, pgdata, user, keptVolumes, ha, ...identity } = old;
  const { primary, ...replicas } = ha ?? {};
  const firstContents = { ...contentsOf(old, old), ...(ha && { ha: replicas }) };
  return { ...identity, firstContents, ...withoutUndefined({ primary }) };
}

import { databaseEngines, dataPathOf, majorVersionOf } from '../../../../protocol/data/database-engines.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import {
  fitsContents,
  HA_REPLICAS,
  haSecretOf,
  haVolumesOf,
  listDatabases,
  readDatabase,
  temporaryVolumeOf,
} from '../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { specOfCommand } from '../../../workloads/apps/core/command-spec.ts';
import {
  asReplicated,
  asSingleServer,
  loweredLimitsOf,
  managedPartsOf,
  unsupportedFieldsOf,
} from '../ha/core/specs.ts';
import { type DatabaseId, deployedVersionOf, fullNameOf, refuseBusy } from './databases.ts';
import { lastFittingVersionOf } from './mismatches.ts';
import { namesOtherDatabase } from './specs.ts';

/** The commands that start a database's app, or delete what an operation would return to. */
export const appCommands = [
  'app.deploy',
  'app.rollback',
  'app.scale',
  'app.restart',
  'app.delete',
  'autoscale.set',
] as const;
type AppCommand = CommandOf<(typeof appCommands)[number]>;

/** Refuses an ordinary command that would break the data of a database. @throws ShoalError conflict, in-progress */
export function checkApp(view: CatalogView, command: AppCommand): void {
  // Shoal must always be able to stop an app, as when its team exceeds a quota.
  if (command.kind === 'app.scale' && command.replicas === 0) return;
  // An app that is being adopted has no record yet.
  checkNotBusy(view, { stack: command.stack, name: command.app });
  const record = readDatabase(view, command.stack, command.app);
  if (record === undefined || command.kind === 'app.delete' || command.kind === 'app.restart') return;
  const reason = whyTwoServers(view, record, command) ?? whyNotSpec(view, record, command);
  if (reason !== undefined) throw new ShoalError('conflict', reason);
}

function checkNotBusy(view: CatalogView, id: DatabaseId): void {
  const refused = refuseBusy(view, id);
  if (refused !== undefined) throw new ShoalError(refused.code, refused.codedDetail);
}

function whyTwoServers(
  view: CatalogView,
  record: DatabaseRecord,
  command: Exclude<AppCommand, { kind: 'app.delete' }>,
) {
  const { deployments = [] } = readApp(view, record.stack, record.name) ?? {};
  const replicas = ('replicas' in command ? command.replicas : undefined) ?? deployments[0]?.replicas ?? 1;
  const isMany =
    command.kind === 'autoscale.set' ||
    ![0, record.ha ? HA_REPLICAS : 1].includes(replicas) ||
    (command.kind === 'app.deploy' && (command.autoscale != null || (command.mode ?? 'replicated') !== 'replicated')) ||
    deployments.some(({ cluster }) => cluster !== command.cluster);
  if (isMany && record.ha) return msg('ha.three-replicas', { database: fullNameOf(record) });
  return isMany ? msg('databases.one-replica', { database: fullNameOf(record) }) : undefined;
}

function whyNotSpec(view: CatalogView, record: DatabaseRecord, command: AppCommand): Message | undefined {
  if (command.kind !== 'app.deploy' && command.kind !== 'app.rollback') return undefined;
  const spec = specOfCommand(command, view);
  if (spec === undefined) return undefined;
  const { engine, version, volume } = record;
  const database = fullNameOf(record);
  const image = (command.kind === 'app.deploy' && command.image) || spec.image;
  const reason = record.ha && whyNotReplicas({ ...spec, image }, record);
  if (reason !== undefined) return reason;
  if (!record.ha && majorVersionOf(engine, image) !== version)
    return msg('databases.other-version', { database, image, engine: databaseEngines[engine].label, version });
  // The versions from before an adoption have their own password, and may not read the append-only file.
  if (record.isAdopted && !spec.secrets?.some(({ name }) => name === record.passwordSecret))
    return msg('databases.needs-password', { database, secret: record.passwordSecret });
  if (namesOtherDatabase(spec, record)) return msg('databases.other-name', { database, name: record.databaseName });
  const path = dataPathOf(engine, version);
  if (!mountsData(spec, record, path))
    return msg('databases.other-mount', { database, volume, path, fullName: `${record.stack}/${volume}` });
  if (fitsContents({ ...spec, image }, volume, record)) return undefined;
  return msg('databases.other-shape', { database, version: lastFittingVersionOf(view, record)?.number ?? 1 });
}

function whyNotReplicas(spec: VersionSpec, record: DatabaseRecord): Message | undefined {
  const wanted = new Map(Object.entries(managedPartsOf(asReplicated(spec, record))));
  const changed = Object.entries(managedPartsOf(spec)).flatMap(([field, value]) =>
    JSON.stringify(value) === JSON.stringify(wanted.get(field)) ? [] : field,
  );
  if (changed.length > 0) return msg('ha.managed', { database: fullNameOf(record), fields: changed });
  const fields = unsupportedFieldsOf(asSingleServer(spec, record));
  return fields.length > 0 ? msg('ha.unsupported', { fields }) : undefined;
}

/** Warns of a limit that replicas keep. A standby needs at least that of its primary, and each replica restarts as a standby. */
export function reviewLimits(view: CatalogView, command: CommandOf<'app.deploy'>): Message[] {
  const record = readDatabase(view, command.stack, command.app);
  if (record?.ha === undefined) return [];
  const before = deployedVersionOf(view, record)?.version.spec;
  const after = specOfCommand(command, view);
  const settings = before && after ? loweredLimitsOf(before, after) : [];
  return settings.length > 0 ? [msg('ha.limits-stay', { settings, database: fullNameOf(record) })] : [];
}

function mountsData(
  { volumes = [], env = {} }: VersionSpec,
  { volume, pgdata }: DatabaseRecord,
  path: string,
): boolean {
  const mount = volumes.find(({ target }) => target === path);
  // With another PGDATA, the image would create an empty database next to the data.
  return mount?.name === volume && !mount.multiWriter && !mount.subpath && !mount.readOnly && env.PGDATA === pgdata;
}

/** Keeps the version that an operation may return to. @throws ShoalError in-progress */
export function checkVersion(view: CatalogView, { stack, app }: CommandOf<'version.delete'>): void {
  checkNotBusy(view, { stack, name: app });
}

/** The commands that change a database's volume, or the old copy that an operation would return to. */
export const volumeCommands = [
  'volume.update',
  'volume.delete',
  'volume.reset',
  'volume.switch',
  'volume-copy.delete',
  'volume-copy.convert',
] as const;

/** Keeps a database's volumes for one writer, and out of other commands' reach during an operation. @throws ShoalError */
export function checkVolume(view: CatalogView, command: CommandOf<(typeof volumeCommands)[number]>) {
  for (const record of listDatabases(view, command.stack)) {
    const ofReplicas = record.ha ? haVolumesOf(view, record) : [];
    if (![record.volume, ...ofReplicas, temporaryVolumeOf(view, record)].includes(command.volume)) continue;
    checkNotBusy(view, record);
    if (record.ha && command.kind === 'volume.switch')
      throw new ShoalError('conflict', msg('ha.no-switch', { database: fullNameOf(record) }));
    if (record.ha && command.kind === 'volume.update' && command.standbyIntervalMs)
      throw new ShoalError('conflict', msg('ha.no-standby'));
    if (command.kind === 'volume.update' && ofReplicas.includes(command.volume))
      throw new ShoalError('conflict', msg('ha.replica-volume', { volume: `${record.stack}/${record.volume}` }));
    if (command.kind === 'volume.update' && command.multiWriter === true)
      throw new ShoalError('conflict', msg('databases.one-replica', { database: fullNameOf(record) }));
  }
}

/** Keeps the password for as long as the data, and the key of the replicas as it is. @throws ShoalError conflict */
export function checkSecret(
  view: CatalogView,
  { kind, stack, secret }: CommandOf<'secret.delete' | 'secret.set'>,
): void {
  for (const value of listDatabases(view, stack))
    if (value.ha && secret === haSecretOf(value.name))
      throw new ShoalError('conflict', msg('ha.managed', { database: fullNameOf(value), fields: [secret] }));
  if (kind === 'secret.set') return;
  const record = listDatabases(view, stack).find(({ passwordSecret }) => passwordSecret === secret);
  if (record !== undefined)
    throw new ShoalError('conflict', msg('databases.password-in-use', { database: fullNameOf(record) }));
}

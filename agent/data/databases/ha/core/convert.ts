import Type from 'typebox';
import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { DatabaseName, type DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationType } from '../../../../foundation/operations/core/operation-type.ts';
import { readVolume } from '../../../../storage/volumes/core/copies.ts';
import { haVolumesOf, readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { fullNameOf, onDatabase, refuseBusy, refuseUnknown } from '../../core/databases.ts';
import { unsupportedFieldsOf } from './specs.ts';

export const databaseConversion = operationType(
  'database-convert',
  Type.Object({ database: DatabaseName, ha: Type.Boolean(), force: Type.Boolean() }),
);

/** Returns why a single server cannot become highly available, as far as the catalog shows. */
export function whyNotReplicated(
  view: CatalogView,
  record: DatabaseRecord,
  spec: VersionSpec,
  cluster: string,
): Message | undefined {
  const fields = unsupportedFieldsOf(spec);
  const volumes = haVolumesOf(view, record);
  if (record.engine !== 'postgres') return msg('ha.only-postgres');
  if (/:[^/]*alpine[^/]*$/.test(spec.image)) return msg('ha.needs-apt', { image: spec.image });
  if (cluster !== 'default') return msg('ha.other-cluster');
  if (fields.length > 0) return msg('ha.unsupported', { fields });
  if (readVolume(view, record.stack, record.volume)?.standbyIntervalMs) return msg('ha.no-standby');
  return volumes.length > 0 ? msg('ha.volumes-left', { volumes }) : undefined;
}

/** Starts a conversion. The operation checks the server, because the deploy of a new one may not be known here yet. */
export function convertDatabase(
  command: CommandOf<'database.convert'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, database: name, ha, force = false } = command;
  const record = readDatabase(view, stack, name);
  if (record === undefined) return refuseUnknown(command);
  const database = fullNameOf(record);
  const busy = refuseBusy(view, record);
  if (busy) return busy;
  if (ha === (record.ha !== undefined))
    return refuse('conflict', ha ? msg('ha.already-on', { database }) : msg('ha.not-on', { database }));
  if (readApp(view, stack, name)?.state !== 'active')
    return refuse('conflict', msg('databases.not-running', { database }));
  const title = msg('operation-kinds.database-convert', { database });
  return databaseConversion.start(
    { ...onDatabase(view, record), title, input: { database: name, ha, force } },
    view,
    context,
  );
}

import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { refusePlace, scheduleOf } from '../schedules/core/schedules.ts';
import { backupWrite, finishedBackups } from './backups.ts';
import { type BackupInput, backupOperation, joinRunning, runningBackups } from './operations.ts';
import { backupOriginOf, hasSameOwner } from './owners.ts';
import { isOffSite } from './places.ts';
import { planStackBackup } from './plan-backup.ts';

/** How many backups of one stack, or of the mesh, may run or wait before a user's is refused. */
const QUEUED_MAX = 4;

/** Retention limits the other backups. Those in targets count separately, because a team cannot delete them. */
export function refuseTooMany(view: CatalogView, stack: string, places: readonly string[]): Refused | undefined {
  const { length } = finishedBackups(view, stack)
    .filter((each) => each.places.some(isOffSite) === places.some(isOffSite))
    .filter((each) => ['manual', 'upload'].includes(each.cause) && !each.isOfMeshBackup && hasSameOwner(view, each));
  const max = limits.manualBackupsPerStack;
  if (length < max) return undefined;
  return refuse(
    'conflict',
    msg(places.some(isOffSite) ? 'backing-up.too-many-offsite' : 'backing-up.too-many', { max }),
  );
}

function refuseScope(view: CatalogView, stack: string | undefined, input: BackupInput): Refused | undefined {
  if (stack === undefined)
    return input.only?.length || input.command
      ? refuseField('invalid-request', '/stack', msg('backing-up.needs-stack'))
      : undefined;
  if (readStack(view, stack) === undefined) return refuse('not-found', msg('stacks.not-found', { stack }));
  if (input.cause !== 'manual') return undefined;
  const [name] = planStackBackup(view, stack, input).unknown;
  return name
    ? refuseField('not-found', '/only', msg('backing-up.no-such-part', { stack, name }))
    : refuseTooMany(view, stack, input.places);
}

/** Starts a backup. A repeated request for the mesh joins the one that is running. */
export function startBackup(
  { kind: _kind, stack, ...request }: CommandOf<'backup.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const input: BackupInput = { cause: 'manual', places: [...scheduleOf(view, stack).places], ...request };
  const [refused] = input.places.flatMap((name) => refusePlace(view, stack, name, context.actor) ?? []);
  if (refused !== undefined) return refused;
  const running = runningBackups(view).filter((other) => other.stack === stack);
  const same = running.find((other) => !other.cancelRequested && canonicalJson(other.input) === canonicalJson(input));
  if (same !== undefined && stack === undefined) return joinRunning(same);
  const ahead = input.cause === 'manual' && running.at(-QUEUED_MAX);
  if (ahead) return refuse('in-progress', msg('offsite.busy', { id: ahead.id }));
  const scope =
    stack === undefined
      ? { title: msg('backing-up.title-mesh'), subject: { type: 'mesh' as const } }
      : { title: msg('operation-kinds.backup', { stack }), subject: { type: 'stack' as const }, stack };
  return refuseScope(view, stack, input) ?? backupOperation.start({ ...scope, input }, view, context);
}

/** Records an uploaded backup. */
export const addBackup = ({ stack, record }: CommandOf<'backup.add'>, view: CatalogView): Verdict =>
  refuseTooMany(view, stack, record.places) ?? accept({}, backupWrite({ ...record, ...backupOriginOf(view, stack) }));

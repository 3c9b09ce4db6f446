import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { UpgradedHost } from '../../../../protocol/schemas/fleet/release.ts';
import { type ReleaseArchive, releaseLimits, UpgradePlan } from '../../../../protocol/schemas/fleet/release.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { operationWrite, readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import type { RecordOf } from '../../../foundation/operations/core/operation-type.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { findStep, isActive } from '../../../foundation/operations/core/steps.ts';
import { archiveRecords } from '../records.ts';
import { stepNamer } from './step-names.ts';

/** Returns the uploaded archives, newest first. */
export const archivesOf = (view: CatalogView): ReleaseArchive[] =>
  view
    .list(archiveRecords.prefix())
    .map(({ value }) => value)
    .sort((a, b) => compareText(b.createdAt, a.createdAt));

/** The steward of this key runs upgrades, and decides the commands about releases. */
export const STEWARD_KEY = 'upgrades';
const LOCK = 'mesh-upgrade';

export const meshUpgrade = operationType('mesh-upgrade', UpgradePlan);

export function runningUpgrade(view: CatalogView): RecordOf<UpgradePlan> | undefined {
  const operation = lockHolderOf(view, { name: LOCK });
  return meshUpgrade.is(operation) ? operation : undefined;
}

/** Returns the member that an upgrade is working on, which of its attempts this is, and whether its agent may restart. */
export function currentTurn({ input, steps }: RecordOf<UpgradePlan>) {
  const step = steps.find(isActive);
  const member = input.members.find(({ name }) => step?.path[0] === `upgrade-host ${name}`);
  if (member === undefined) return undefined;
  const restart = findStep(steps, `upgrade-host ${member.name}`, `restart-agent ${member.name}`);
  return { hostId: member.id, attempt: step?.attempt ?? 1, isRestarting: isActive(restart) };
}

/** Records an archive. It replaces another build of the same release, and the oldest archives beyond the limit. */
export function addArchive({ archive }: CommandOf<'release.add'>, view: CatalogView): Verdict {
  const inUse = runningUpgrade(view)?.input.release;
  const removed = archivesOf(view)
    .filter(({ sha256, id }) => sha256 !== archive.sha256 && id !== inUse)
    .filter(
      ({ id, platform }, index) =>
        index + 1 >= releaseLimits.archives || (id === archive.id && platform === archive.platform),
    )
    .map(({ sha256 }) => ({ key: archiveRecords.key(sha256), value: undefined }));
  const key = archiveRecords.key(archive.sha256);
  // The same bytes keep their signer.
  return {
    ok: true,
    writes: [...removed, { key, value: { ...view.get(key), ...archive } }],
    body: archive,
    primaryKey: key,
  };
}

export function startUpgrade(
  { kind: _kind, ...plan }: CommandOf<'mesh-upgrade.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const running = runningUpgrade(view);
  if (running !== undefined)
    return refuse('in-progress', msg('releases.in-progress', { release: running.input.release }));
  const nameOf = stepNamer([...plan.members, ...plan.workers].map(({ name }) => name));
  const named = (host: UpgradedHost) => ({ ...host, name: nameOf(host.id, host.name) });
  return meshUpgrade.start(
    {
      title: msg('operation-kinds.mesh-upgrade', { release: plan.release }),
      subject: { type: 'mesh' },
      locks: [LOCK],
      // An upgrade that leaves out the offline majority must go on after its own restarts.
      hostId: context.acceptedBy,
      input: { ...plan, members: plan.members.map(named), workers: plan.workers.map(named) },
    },
    view,
    context,
  );
}

/** Pauses or resumes an upgrade. Resuming tries a failed host again. */
export function controlUpgrade(
  { operationId, action }: CommandOf<'mesh-upgrade.control'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const running = readOperation(view, operationId);
  if (!meshUpgrade.is(running) || running.state !== 'running')
    return refuse('conflict', msg('releases.not-running', { id: operationId }));
  const { paused = toDetail(msg('releases.paused-by', { actor: context.actor.id })), ...resumed } = running;
  const operation = action === 'pause' ? { ...resumed, paused } : resumed;
  return { ...accept({}, operationWrite(operation)), operation };
}

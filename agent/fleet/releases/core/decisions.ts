import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type ReleaseArchive, releaseLimits } from '../../../../protocol/schemas/fleet/release.ts';
import type { MeshUpgradeRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  type Accepted,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { beginOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { archiveRecords, latestUpgradeRecord } from '../records.ts';

/** Returns the uploaded archives, newest first. */
export const archivesOf = (view: CatalogView): ReleaseArchive[] =>
  view
    .list(archiveRecords.prefix())
    .map(({ value }) => value)
    .sort((a, b) => compareText(b.createdAt, a.createdAt));

export function runningUpgrade(
  view: CatalogView,
  id = view.get(latestUpgradeRecord.key())?.operationId,
): MeshUpgradeRecord | undefined {
  const operation = id === undefined ? undefined : view.get(operationRecords.key(id));
  return operation?.kind === 'mesh-upgrade' && operation.state === 'running' ? operation : undefined;
}

/** Records an archive. It replaces another build of the same release, and the oldest archives beyond the limit. */
export function addArchive({ archive }: CommandOf<'release.add'>, view: CatalogView): Verdict {
  const inUse = runningUpgrade(view)?.release;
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

function store(operation: MeshUpgradeRecord): Accepted {
  const key = operationRecords.key(operation.id);
  return { ok: true, writes: [{ key, value: operation }], body: {}, primaryKey: key, operation };
}

export function startUpgrade(
  { kind: _kind, ...plan }: CommandOf<'mesh-upgrade.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const running = runningUpgrade(view);
  if (running !== undefined) return refuse('in-progress', msg('releases.in-progress', { release: running.release }));
  const begun = beginOperation(context);
  const accepted = store({ ...begun, kind: 'mesh-upgrade', ...plan, attempt: 1, stepStartedAt: begun.createdAt });
  const latest = { key: latestUpgradeRecord.key(), value: { operationId: begun.id } };
  return { ...accepted, writes: [...accepted.writes, latest] };
}

/** Pauses, resumes or cancels an upgrade. Resuming tries a failed host again. */
export function controlUpgrade(
  { operationId, action }: CommandOf<'mesh-upgrade.control'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const running = runningUpgrade(view, operationId);
  if (running === undefined) return refuse('conflict', msg('releases.not-running', { id: operationId }));
  if (action === 'cancel') return store({ ...running, cancelRequested: true });
  const { paused, ...resumed } = running;
  if (action === 'pause')
    return store({ ...running, paused: paused ?? toDetail(msg('releases.paused-by', { actor: context.actor.id })) });
  if (paused === undefined || running.steps.some(({ step }) => step === 'restarting')) return store(resumed);
  return store({
    ...resumed,
    attempt: running.attempt + 1,
    stepStartedAt: timestamp(context),
    steps: running.steps.map((host) => (host.step === 'failed' ? { ...host, step: 'waiting' } : host)),
  });
}

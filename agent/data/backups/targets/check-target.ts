import Type from 'typebox';
import { PASSPHRASE_LENGTH_MIN } from '../../../../protocol/data/backup-file.ts';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import {
  type BackupTargetValues,
  backupTargets,
  type Repository,
} from '../../../../protocol/schemas/data/backup-target.ts';
import { BACKUP_DETAIL_MAX } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { BackupProbe } from '../../../../protocol/schemas/data/backups/maintenance.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { defineCall, NoFields } from '../../../foundation/mesh/define-call.ts';
import { invalidField } from '../../../foundation/resources/serve-resource.ts';
import { type BackupsDeps, openTarget } from '../deps.ts';
import { paths, tagsOf } from '../places/restic/layout.ts';
import { repositoryOf } from '../places/restic/target-keys.ts';
import { listBackups, readManifest } from './manifests.ts';

const PROBE = Buffer.from('Shoal wrote this file to check the repository.\n');
const PROBES_AT_ONCE = 16;

/** Without a target, the host checks only that it has restic. */
const probeCall = defineCall('backups.probe', {
  request: Type.Object({ target: Type.Optional(backupTargets.record) }),
  response: NoFields,
  timeoutMs: 90_000,
  isEndedByHostLoss: true,
});

const hasCode = (error: unknown, code: string) => error instanceof ShoalError && error.code === code;

/** Tests targets before they are stored. A paused mesh only reads them. */
export class TargetChecks {
  readonly #deps: BackupsDeps;

  constructor(deps: BackupsDeps) {
    this.#deps = deps;
    const { calls, restic, cipher } = deps;
    calls.serve(probeCall, async ({ target }, { signal }) => {
      if (target !== undefined)
        await restic.open(repositoryOf(cipher, target), this.#canWrite, signal).catch(ignoreLock);
      else if (!(await restic.isInstalled()))
        throw new ShoalError('not-ready', msg('restic.program-missing', { program: 'restic' }));
      return {};
    });
  }

  get #canWrite(): boolean {
    return outsidePauseOf(this.#deps.records) === undefined;
  }

  /** Opens or creates the repository, and writes, reads and deletes a file in it. */
  async open(target: BackupTargetValues, isNew: boolean, signal: AbortSignal) {
    const { restic } = this.#deps;
    const { isPassphraseStored: _stored, isAppendOnly = false, ...repository } = target;
    const found = await restic.open(repository, false, signal).catch((error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
    });
    if (found === undefined) {
      if (repository.passphrase.length < PASSPHRASE_LENGTH_MIN)
        throw invalidField('passphrase', msg('offsite.short-passphrase', { min: PASSPHRASE_LENGTH_MIN }));
      await restic.init(repository, signal);
    } else if (isNew) await this.#refuseOtherFormat(repository, signal);
    const repositoryId = found ?? (await restic.open(repository, false, signal));
    if (this.#canWrite) await this.#roundTrip(repository, isAppendOnly, signal).catch(ignoreLock);
    return { repositoryId, ...(found === undefined && { isNewRepository: true }) };
  }

  /** Returns the hosts that cannot use a target. Without a name, it returns the live hosts that lack restic. */
  async checkHosts(name: string | undefined, signal: AbortSignal): Promise<BackupProbe> {
    const { calls, view } = this.#deps;
    const target = name === undefined ? undefined : openTarget(this.#deps, name).target;
    const limiter = new Limiter(PROBES_AT_ONCE);
    const results = (target ? view.memberIds() : view.aliveIds()).map((hostId) =>
      limiter
        .run(() => calls.call(hostId, probeCall, { ...(target && { target }) }, { signal }))
        .then(
          () => [],
          (error: unknown) => [
            { hostName: view.nameOf(hostId), ...toDetail(messageOfError(error), BACKUP_DETAIL_MAX) },
          ],
        ),
    );
    return { unreachable: (await Promise.all(results)).flat() };
  }

  /** The catalog lists only the backups that it can read. Without this check, the others would seem to be missing. */
  async #refuseOtherFormat(repository: Repository, signal: AbortSignal): Promise<void> {
    const { restic } = this.#deps;
    try {
      const oldest = (await listBackups(restic, repository, signal)).at(-1);
      if (oldest !== undefined) await readManifest(restic, repository, oldest.snapshotId, signal);
    } catch (cause) {
      // A locked repository or a damaged manifest does not prevent new backups.
      if (!hasCode(cause, 'unsupported-format')) return;
      const message = msg('offsite.other-format', { address: repository.address, reason: messageOfError(cause) });
      throw new ShoalError('unsupported-format', message, { cause });
    }
  }

  async #roundTrip(repository: Repository, isAppendOnly: boolean, signal: AbortSignal): Promise<void> {
    const { restic, meshId } = this.#deps;
    const request = {
      source: { chunks: ReadableStream.from([PROBE]) },
      path: paths.probe,
      tags: tagsOf({ meshId, backupId: 'probe' }),
    };
    const { snapshotId } = await restic.backUp(repository, request, signal);
    const read = Buffer.concat(await Array.fromAsync(restic.read(repository, snapshotId, paths.probe, signal)));
    if (!read.equals(PROBE))
      throw new ShoalError('conflict', msg('offsite.probe-differs', { address: repository.address }));
    if (isAppendOnly) return;
    await restic.forget(repository, [snapshotId], signal).catch((error: unknown) => {
      throw hasCode(error, 'forbidden')
        ? invalidField('isAppendOnly', msg('offsite.cannot-delete', { reason: messageOfError(error) }))
        : error;
    });
  }
}

/** Another restic is at work, so the server responds and accepts the keys. A prune removes a probe that is left. */
function ignoreLock(error: unknown): void {
  if (!hasCode(error, 'in-progress')) throw error;
}

/** Checks that a target still has the same repository, and removes the locks of dead hosts if they are in the way. */
export async function openRepository(
  deps: BackupsDeps,
  name: string,
  isWriting: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { restic } = deps;
  const { target, repository } = openTarget(deps, name);
  const id = await restic.open(repository, isWriting, signal).catch(async (error: unknown) => {
    ignoreLock(error);
    await restic.unlock(repository, signal);
    return restic.open(repository, isWriting, signal);
  });
  if (id !== target.repositoryId) throw new ShoalError('not-found', msg('offsite.repository-replaced', { name }));
  if (!isWriting) await restic.unlock(repository, signal);
}

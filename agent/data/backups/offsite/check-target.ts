import Type from 'typebox';
import { PASSPHRASE_LENGTH_MIN } from '../../../../protocol/backup-file.ts';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { BACKUP_DETAIL_MAX } from '../../../../protocol/schemas/data/backup-manifest.ts';
import { BackupTargetRecord, type Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import type { BackupHostCheck, BackupTargetRequest } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { withoutUndefined } from '../../../../protocol/setting-reader.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { Limiter } from '../../../foundation/lib/limiter.ts';
import { defineCall, NoFields } from '../../../foundation/mesh/define-call.ts';
import { problemOfRepository } from './core/address.ts';
import { paths, tagsOf } from './core/layout.ts';
import type { OffsiteDeps } from './deps.ts';
import { listBackups, readManifest } from './manifests.ts';
import { targetRecords } from './records.ts';
import { encryptKeys, repositoryOf } from './target-keys.ts';

const PROBE = Buffer.from('Shoal wrote this file to check the repository.\n');
const PROBES_AT_ONCE = 16;

/** Without a target, the host checks only that it has restic. */
const probeCall = defineCall('backups.probe', {
  request: Type.Object({ target: Type.Optional(BackupTargetRecord) }),
  response: NoFields,
  timeoutMs: 90_000,
  isEndedByHostLoss: true,
});

const invalid = (field: string, detail: Message) =>
  new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: `/${field}`, detail }] });
const hasCode = (error: unknown, code: string) => error instanceof ShoalError && error.code === code;

/** Tests targets before they are stored. A paused mesh only reads them. */
export class TargetChecks {
  readonly #deps: OffsiteDeps;

  constructor(deps: OffsiteDeps) {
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

  /** Opens or creates the repository, and writes, reads and deletes a file in it. Returns the command that stores the target. */
  async prepare(
    name: string,
    request: BackupTargetRequest,
    signal: AbortSignal,
  ): Promise<{ command: CommandOf<'backup-target.put'>; isNewRepository: boolean }> {
    const { restic, records, cipher } = this.#deps;
    const before = records.get(targetRecords.key(name));
    const { isPassphraseStored, isAppendOnly = before?.isAppendOnly, ...given } = request;
    const { address, passphrase, ...rest } = { ...(before && repositoryOf(cipher, before)), ...given };
    if (address === undefined) throw invalid('address', msg('restic.bad-address'));
    if (before !== undefined && address !== before.address)
      throw invalid('address', msg('offsite.address-fixed', { name }));
    if (passphrase === undefined || (given.passphrase !== undefined && !isPassphraseStored))
      throw invalid('passphrase', msg('offsite.store-passphrase'));
    const repository: Repository = { address, passphrase, ...rest };
    const problem = problemOfRepository(repository);
    if (problem !== undefined) throw invalid(problem.field, problem.message);
    const found = await restic.open(repository, false, signal).catch((error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
    });
    if (found === undefined) {
      if (passphrase.length < PASSPHRASE_LENGTH_MIN)
        throw invalid('passphrase', msg('offsite.short-passphrase', { min: PASSPHRASE_LENGTH_MIN }));
      await restic.init(repository, signal);
    } else if (before === undefined) await this.#refuseOtherFormat(repository, signal);
    const repositoryId = found ?? (await restic.open(repository, false, signal));
    if (this.#canWrite) await this.#roundTrip(repository, isAppendOnly === true, signal).catch(ignoreLock);
    const { region, caCertificate, hostKey } = repository;
    const settings = withoutUndefined({ region, caCertificate, hostKey, isAppendOnly });
    const encryptedKeys = encryptKeys(cipher, repository);
    return {
      command: { kind: 'backup-target.put', name, address, ...settings, repositoryId, encryptedKeys },
      isNewRepository: found === undefined,
    };
  }

  /** Returns the hosts that cannot use a target. Without a name, it returns the live hosts that lack restic. */
  async checkHosts(name: string | undefined, signal: AbortSignal): Promise<BackupHostCheck> {
    const { calls, view, records } = this.#deps;
    const target = name === undefined ? undefined : records.get(targetRecords.key(name));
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
        ? invalid('isAppendOnly', msg('offsite.cannot-delete', { reason: messageOfError(error) }))
        : error;
    });
  }
}

/** Another restic is at work, so the server responds and accepts the keys. A prune removes a probe that is left. */
function ignoreLock(error: unknown): void {
  if (!hasCode(error, 'in-progress')) throw error;
}

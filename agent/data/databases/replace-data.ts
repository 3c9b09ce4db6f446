import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { DatabaseRecord } from '../../../protocol/schemas/data/database.ts';
import type { Bytes } from '../../foundation/mesh/byte-streams.ts';
import type { Progress } from '../../foundation/operations/host-tasks.ts';
import { defineHostTask } from '../../foundation/operations/host-tasks.ts';
import type { Op } from '../../foundation/operations/op.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf, LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { inTurn } from '../../stacks/deploys/delete-parts.ts';
import type { Replacement } from '../../storage/volumes/core/database-owners.ts';
import { databaseImport, databaseUpgrade } from '../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../storage/volumes/records.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import { Server } from './container-tasks.ts';
import { DataReplacer } from './data-replacer.ts';
import type { DatabasesDeps } from './deps.ts';
import type { Loaded } from './import/core/report.ts';
import { LoadTarget } from './import/load-dump.ts';
import { linkedNameOf, loadUpload } from './import/load-upload.ts';
import { restartClients } from './passwords/restart-clients.ts';

/*
 * The two operations that replace all data of a database: an import of a user's dump, and an upgrade to a new major version.
 *
 * - Nothing is loaded into the current data. A temporary server without a network fills a temporary volume, and one write then makes
 *   that volume's copy the database's current one. The old data stays as an old copy.
 * - A failure or a cancellation starts the database on its old data again. Users can cancel until the switch begins.
 * - During an import, the database serves its old data until the dump is loaded. An upgrade stops it before it dumps, so that no write
 *   can arrive after the dump.
 * - A load never runs twice, because the new server would already have a part of the data.
 * - A highly available database becomes a single server for the switch, and gets new standbys afterwards.
 */

const UPLOAD_WAIT_MS = 120_000;
/** A server may build indexes for hours after the last byte, so a load has no time limit. Users can cancel it. */
const LOAD = LONG_TIMEOUT;

/** Runs an operation only with a majority. A minority must not return to the old data while the majority switches to the new. */
export const onSteward = { stewardKey: ({ stack = '' }) => stewardKeyOf(stack), quorum: 'majority' } as const;

const copyDatabase = defineHostTask('databases.copy', {
  input: Type.Object({ from: Server, to: Server, target: LoadTarget }),
  result: Type.Null(),
  isOnce: true,
});

/** Defines the operation that moves a database to a new major version, by piping a dump from the old server into a new one. */
export function upgradeDatabase(deps: DatabasesDeps): OperationKind {
  const { hostTasks, tasks } = deps;
  hostTasks.serve(copyDatabase, async ({ from, to, target }, { signal, progress }) => {
    await tasks.load(to, target, counted(tasks.dump(from, signal), progress), signal);
    return null;
  });
  return defineOperation(databaseUpgrade, {
    ...onSteward,
    async retry({ stack = '', input: { database, to } }, { actor, signal }) {
      const command = { kind: 'database.upgrade', stack, database, image: to.image } as const;
      return { ...command, ...(await resolveSpec(deps.platform, command, { actor, stack, signal })) };
    },
    async run(op) {
      const replacer = new DataReplacer(deps, op);
      const { source, target, volume } = replacer.temporary;
      const { version } = op.input.to;
      await replacer.startNewServer();
      await replacer.leaveReplicas();
      await replacer.isolateOldServer();
      await op.step(`copy-data ${volume}`, (step) => copyData(deps, replacer, step, version), LOAD);
      await replacer.switchOver([source, target]);
      await replacer.replicate();
    },
  });
}

/** Defines the operation that replaces the data of a database with a dump that a user uploads. */
export const importDatabase = (deps: DatabasesDeps): OperationKind =>
  defineOperation(databaseImport, {
    ...onSteward,
    canRetry: () => false,
    retry() {
      throw new ShoalError('conflict', msg('databases.send-dump-again'));
    },
    async run(op) {
      const replacer = new DataReplacer(deps, op);
      await replacer.startNewServer();
      // The upload ends with the steward that receives it, so a new steward cannot repeat this step.
      const once = { ...LOAD, isOnce: true };
      const loaded = await op.step('load-dump', (step) => loadDump(deps, op, replacer, step), once);
      replacer.databaseName = await linkedNameOf(op, loaded);
      await replacer.leaveReplicas();
      await replacer.switchOver([replacer.temporary.target]);
      // The links must follow the new data even if the database gets no standbys.
      await inTurn(
        () => replacer.replicate(),
        () => moveLinks(deps, op, replacer),
      );
    },
  });

/** Pipes a dump from the temporary server on the old data into the one of the new `version`. */
async function copyData(
  { view, hostId }: DatabasesDeps,
  replacer: DataReplacer,
  step: StepScope,
  version: DatabaseRecord['version'],
): Promise<void> {
  const { source, target } = replacer.temporary;
  const servers = await step.step('check servers', async (inner) => {
    const from = await replacer.serverOf(inner, source);
    const to = await replacer.serverOf(inner, target);
    // A member passes the dump on for a worker.
    return { from, to, hostId: view.taskHostOf(to.hostId, hostId) };
  });
  const { user, databaseName } = replacer.database;
  const copy = { user, databaseName, version, mode: 'copy' } as const;
  await step.onHost(servers.hostId, copyDatabase, { from: servers.from, to: servers.to, target: copy });
}

/** Waits for the user's upload, and loads it into the new server. After a failure, the upload gets the same error. */
async function loadDump(
  { uploads, tasks }: DatabasesDeps,
  op: Op<Replacement>,
  replacer: DataReplacer,
  step: StepScope,
): Promise<Loaded> {
  const { id } = op.record;
  const server = await replacer.serverOf(step, replacer.temporary.target);
  const slot = uploads.open(id);
  try {
    const file = await step.wait(msg('databases.waiting-for-dump'), () => slot.file, { timeoutMs: UPLOAD_WAIT_MS });
    const upload = { server, database: replacer.database, chosenName: op.input.chosenName };
    const dump = counted(file, (progress) => step.progress(progress));
    const { loaded, notes } = await loadUpload(tasks, { ...upload, file: dump }, step.signal);
    for (const note of notes) op.note(note);
    return loaded;
  } catch (error) {
    slot.close(error instanceof ShoalError ? error : new ShoalError('conflict', msg('databases.not-waiting', { id })));
    throw error;
  }
}

/**
 * Restarts the linked apps if their connection string has changed, as when they used the database `app` and the user has chosen `shop`
 * from the dump. The data has been replaced by now, so a failure is only a warning.
 */
async function moveLinks(deps: DatabasesDeps, op: Op<Replacement>, replacer: DataReplacer): Promise<void> {
  const names = { from: op.input.to.databaseName, to: replacer.databaseName };
  if (names.from === names.to) return;
  const failure = await failureOf(
    op.step('restart-clients', async (step) => {
      op.note(msg('databases.links-moved', names));
      await restartClients(deps, step, replacer.database);
    }),
  );
  if (failure !== undefined) op.note(msg('databases.links-not-moved', { reason: failure.codedMessage }));
}

/** Passes a dump on, and reports how many of its bytes have been read. */
async function* counted(dump: Bytes, progress: (progress: Progress) => void): Bytes {
  let bytes = 0;
  for await (const chunk of dump) {
    bytes += chunk.length;
    progress({ bytes });
    yield chunk;
  }
}

import { ShoalError } from '../../../../protocol/errors.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf, STOPS_APPS } from '../../../foundation/operations/steps.ts';
import { readVolume, volumeWrite } from '../../../storage/volumes/core/copies.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { askServer } from '../ask-server.ts';
import { deployedVersionOf, describeDatabase, fullNameOf, passwordSecretOf } from '../core/databases.ts';
import { newPassword, specOfEngine } from '../create-database.ts';
import { untilItWorks } from '../data-replacer.ts';
import type { DatabasesDeps } from '../deps.ts';
import type { ServerPasswords } from '../passwords/server-passwords.ts';
import { onSteward } from '../replace-data.ts';
import { serverOf } from '../server-of.ts';
import { adoptedRecordOf, adoptedSpecOf, argumentLineOf, type Candidate, parseProbe } from './core/plan-adoption.ts';
import { databaseAdoption } from './core/start-adoption.ts';
import { appendOnlyCommandOf, dropTemporaryRdbCommandOf, probeCommandOf } from './scripts.ts';

const SERVER_WAIT_MS = 30_000;
const PROBE_MS = 60_000;
/** Redis writes all of its data. */
const APPEND_ONLY_MS = 600_000;

/** Turns an app into a database. The record is stored only once the new server is healthy, so until then nothing else treats it as one. */
export const adoptDatabase = (deps: DatabasesDeps, passwords: ServerPasswords): OperationKind =>
  defineOperation(databaseAdoption, {
    ...onSteward,
    retry: ({ stack = '', input: { database, databaseName } }) => ({
      kind: 'database.adopt',
      stack,
      database,
      ...(databaseName && { databaseName }),
    }),
    async run(op) {
      const { records, secretValues } = deps;
      const { stack } = op;
      const { database: name, engine, databaseName, from } = op.input;
      const id = { stack, name };
      const secret = passwordSecretOf(name);
      const database = fullNameOf(id);
      const onApp = { stack, app: name, cluster: from.cluster };
      const waiting = msg('databases.waiting-for-server', { database });
      const isUnchanged = () => deployedVersionOf(records, id)?.version.number === from.appVersion;
      const oldVersion = () => {
        const app = readApp(records, stack, name);
        const version = app && readVersion(records, app, from.appVersion);
        if (version === undefined) throw new ShoalError('conflict', msg('databases.changed', { database }));
        return version;
      };
      const candidate = (): Candidate => ({ ...id, engine, cluster: from.cluster, spec: oldVersion().spec });
      const probe = (step: StepScope) => probeServer(deps, step, candidate(), databaseName);
      const deploy = (step: StepScope, fields: Partial<CommandOf<'app.deploy'>>) => {
        const { healthyDeadlineMs } = readApp(records, stack, name)?.rollout ?? {};
        const rollout = healthyDeadlineMs !== undefined && { rollout: { healthyDeadlineMs } };
        return step.run({ kind: 'app.deploy', ...onApp, replicas: 1, ...rollout, ...fields });
      };

      const { record, options } = await op.step(`check ${name}`, async (step) => {
        if (!isUnchanged()) throw new ShoalError('conflict', msg('databases.changed', { database }));
        const found = await probe(step);
        return { record: adoptedRecordOf(records, candidate(), found, op.record.createdAt), options: found.options };
      });

      op.undo('delete-password', (step) => step.run({ kind: 'secret.delete', stack, secret }));
      await op.step('store-password', async (step) => {
        const { password, rootPassword } = await probe(step);
        const store = (key: string, value: Buffer) =>
          step.run(
            { kind: 'secret.set', stack, secret, encrypted: secretValues.encrypt(stack, secret, value) },
            { key },
          );
        // `ServerPasswords` signs in with the earlier versions of the secret, and then gives root the current one.
        if (engine === 'mariadb' && rootPassword !== password) await store('root', Buffer.from(rootPassword));
        // PostgreSQL goes on trusting the clients that it has trusted.
        await store('user', engine === 'postgres' && password === '' ? newPassword() : Buffer.from(password));
      });

      const askSignedIn = async (step: StepScope, command: readonly string[], timeoutMs: number) => {
        const input = Buffer.from((await probe(step)).password);
        await ask(deps, step, candidate(), command, { input, timeoutMs });
      };
      const startAgain = async (step: StepScope) => {
        if (!isUnchanged()) await step.run({ kind: 'app.undeploy', ...onApp });
        await deploy(step, { version: from.appVersion });
        if (engine !== 'redis' && engine !== 'valkey') return;
        if (await failureOf(askSignedIn(step, dropTemporaryRdbCommandOf(engine), PROBE_MS)))
          op.note(msg('databases.rdb-left', { database }));
      };
      op.undo(`revert ${name}`, startAgain, untilItWorks);
      // A rollout could return to the old version by itself, even after the operation has ended.
      await op.step(
        `stop ${name}`,
        async (step) => {
          // This is part of the stop, because a server that restarted in between would leave the file outdated.
          if ((engine === 'redis' || engine === 'valkey') && !step.hasBegun) {
            await askSignedIn(step, appendOnlyCommandOf(engine), APPEND_ONLY_MS);
            step.begin();
          }
          await step.run({ kind: 'app.undeploy', ...onApp });
        },
        STOPS_APPS,
      );
      await op.step(`start ${name}`, async (step) => {
        const { spec: old, resolvedImage, platforms, extraImages, extraPlatforms } = oldVersion();
        const spec = adoptedSpecOf(old, await specOfEngine(engine, secret), record, options);
        await deploy(step, { spec, ...withoutUndefined({ resolvedImage, platforms, extraImages, extraPlatforms }) });
      });

      await op.commit();
      await op.step(`register-database ${name}`, async (step) => {
        await step.write(() => adoptionWrites(records, record));
        step.summary = { message: msg('databases.adopted', { database, volume: record.volume }) };
      });
      await op.step(`set-password ${name}`, (step) =>
        step.wait(waiting, () => passwords.apply(database), { timeoutMs: SERVER_WAIT_MS }),
      );
    },
  });

async function ask(
  deps: DatabasesDeps,
  step: StepScope,
  candidate: Candidate,
  command: readonly string[],
  options: Parameters<typeof askServer>[3],
): Promise<string> {
  const database = fullNameOf(candidate);
  const what = msg('databases.waiting-for-server', { database });
  const server = await step.wait(what, () => serverOf(deps, candidate, step.actor), { timeoutMs: SERVER_WAIT_MS });
  return askServer(deps, server, command, options).catch((error: unknown) => {
    if (!(error instanceof ShoalError) || error.code !== 'container-exited') throw error;
    throw new ShoalError('conflict', msg('databases.adopt-refused', { database, reason: error.codedMessage }));
  });
}

/** Asks the running server for its version, its data directory and its login. @throws ShoalError conflict, timeout */
async function probeServer(deps: DatabasesDeps, step: StepScope, candidate: Candidate, databaseName?: string) {
  const { engine } = candidate;
  const input = Buffer.from(engine === 'redis' || engine === 'valkey' ? argumentLineOf(candidate) : '');
  const command = probeCommandOf(engine, databaseName);
  return parseProbe(await ask(deps, step, candidate, command, { input, timeoutMs: PROBE_MS }));
}

/** A volume that stayed that of an image's `VOLUME` would be mounted twice after an upgrade has changed the path. */
function adoptionWrites(view: CatalogView, record: DatabaseRecord): Write[] {
  const stored = readVolume(view, record.stack, record.volume);
  if (stored?.image === undefined) return describeDatabase(view, record);
  const { image: _, ...volume } = stored;
  return [...describeDatabase(view, record), volumeWrite({ ...volume, sharing: 'shared' })];
}

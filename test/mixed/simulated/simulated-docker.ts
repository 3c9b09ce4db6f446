import assert from 'node:assert/strict';
import { dropSlotCommand, readLogCommand } from '../../../agent/data/backups/wal/scripts.ts';
import { taskCommandOf } from '../../../agent/data/databases/scripts.ts';
import type { EngineContainer, Exec } from '../../../agent/foundation/docker/engine.ts';
import { FakeExec } from '../../../agent/foundation/docker/exec-fake.ts';
import type { Clock } from '../../../agent/foundation/lib/clock.ts';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { answerRoutine } from '../../framework/database-execs.ts';
import type { MemoryHost } from '../../framework/memory-host.ts';
import { isTableTask, tableTask } from '../../framework/table-task.ts';
import { pulling } from '../../sim/images/registry/image-scenario.ts';

const PULL_MS = 400;
/** Docker gives up on a registry that sends nothing. */
const PULL_STALLED_MS = 60_000;
const LOAD_MS = 2_000;

const fakeExec = (verb: string) => new FakeExec({ command: [verb], tty: false, cols: 0, rows: 0 });

/** Returns the files in the volume of a container. */
export const filesOf = ({ engine }: MemoryHost, { volumes = {} }: EngineContainer) =>
  engine.volumes.get(Object.values(volumes)[0] ?? '')?.files;

/** Lets a host's engine pull from the mesh's registry, and run a database server whose data is the file `rows`. */
export function simulateDocker(host: MemoryHost, clock: Clock): void {
  const { engine } = host;
  engine.pull = async (reference, _onProgress, signal) => {
    const [, repository = '', digest = ''] = /^127\.0\.0\.1:5000\/(.+)@(.+)$/.exec(reference) ?? [];
    await engine.version(signal);
    const { promise: failed, reject } = Promise.withResolvers<never>();
    const abort = () => reject(new ShoalError('interrupted', msg('docker.call-cancelled')));
    signal.addEventListener('abort', abort);
    const cancel = clock.after(PULL_STALLED_MS, () =>
      reject(new ShoalError('timeout', msg('docker.pull-stalled', { reference }))),
    );
    const pulled = new Promise<void>((resolve) => clock.after(PULL_MS, resolve))
      .then(() => pulling(host, repository, digest))
      .catch((error: unknown) => Promise.reject(new ShoalError('image-not-found', messageOfError(error))));
    await Promise.race([pulled, failed]).finally(() => {
      cancel();
      signal.removeEventListener('abort', abort);
    });
    await engine.importImage(reference, new Uint8Array(), signal);
  };

  const create = engine.create.bind(engine);
  engine.create = (request, signal) => {
    const health = { command: ['true'], intervalMs: 1_000, timeoutMs: 1_000, retries: 3, startPeriodMs: 0 };
    return create(/postgres|-ha@/.test(request.image) ? { ...request, health, command: [] } : request, signal);
  };
  engine.exec = async (engineId, { command }, signal) => {
    const container = await engine.inspect(engineId, signal);
    if (container?.state !== 'running') throw new ShoalError('conflict', messageOfError('it is not running'));
    const routine = answerRoutine({ command });
    if (routine !== undefined) return routine;
    const isRunning = () => engine.containers.some((each) => each.engineId === engineId && each.state === 'running');
    const files = filesOf(host, container) ?? new Map();
    if (isTableTask(command)) return tableTask(command, files);
    const startsWith = (known: readonly string[]) => known.every((word, index) => command[index] === word);
    const isTask = (task: Parameters<typeof taskCommandOf>[1]) => startsWith(taskCommandOf('postgres', task));
    if (isTask('dump') || isTask('load') || isTask('import'))
      return databaseTask(files, isTask('dump'), isRunning, clock);
    if (startsWith(['true']) || startsWith(dropSlotCommand)) return fakeExec('true');
    // It never answers, so no log is archived.
    if (startsWith(readLogCommand)) return Object.assign(fakeExec('cat'), { write: async () => {} });
    assert.fail(`the simulated Docker does not know the command: ${command.join(' ').slice(0, 200)}`);
  };
}

/** A dump prints the rows. A load stores its input as the rows, and fails if the server has stopped by then. */
function databaseTask(files: Map<string, string>, isDump: boolean, isRunning: () => boolean, clock: Clock): Exec {
  const exit = Promise.withResolvers<number>();
  const dump = `-- dump\n${files.get('rows') ?? ''}`;
  let input = '';
  if (isDump) exit.resolve(0);
  async function* output() {
    if (isDump) yield { stream: 'stdout' as const, bytes: Buffer.from(dump) };
    await exit.promise;
  }
  return {
    id: 'task',
    output: output(),
    write: async (bytes) => {
      input += Buffer.from(bytes).toString();
    },
    endInput() {
      if (isDump) return;
      clock.after(LOAD_MS, () => {
        if (isRunning()) files.set('rows', input.replace('-- dump\n', ''));
        exit.resolve(isRunning() ? 0 : 137);
      });
    },
    resize: async () => {},
    exitCode: () => exit.promise,
    kill: async () => exit.resolve(129),
  };
}

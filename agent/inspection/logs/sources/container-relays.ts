import { lstat, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type CreateContainer, dockerArch, type Engine } from '../../../foundation/docker/engine.ts';
import { makePrivateDirectory, undefinedIfMissing } from '../../../foundation/lib/local-files.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { systemClock } from '../../../foundation/lib/system-clock.ts';
import { findPrograms } from '../../../storage/volumes/rsync/host-programs.ts';
import { PAUSE_IMAGE } from '../../../workloads/runtime/core/engine-garbage.ts';
import { pauseArchive } from '../../../workloads/runtime/pause-image.ts';
import { SYSLOG_MESSAGE_BYTES } from '../core/syslog-lines.ts';
import { relayName, type SyslogRelays } from './syslog-relays.ts';

/**
 * Prints each datagram of its standard input as a line. syslog(3) sends no line ending, so `dd` pads each datagram with zeros, which
 * `tr` turns into one. An empty datagram ends `dd`. `tr` does not buffer, because its output is a terminal.
 */
const SCRIPT = String.raw`while dd bs=${SYSLOG_MESSAGE_BYTES} conv=sync status=none; do :; done | tr -s '\0' '\n'`;
const START_POLL_MS = 20;
const START_ATTEMPTS = 500;

/** Runs each relay in an empty container with the host's `socat`, because Node.js has no Unix datagram sockets. */
export class ContainerRelays implements SyslogRelays {
  readonly #engine: Engine;
  readonly #directory: string;

  /** @param directory an absolute path. It holds one folder for each relay. */
  constructor(engine: Engine, directory: string) {
    this.#engine = engine;
    this.#directory = directory;
  }

  async ensure(containerId: string, signal: AbortSignal): Promise<string> {
    const engine = this.#engine;
    const name = relayName(containerId);
    const folder = join(this.#directory, containerId);
    const socket = join(folder, 'log');
    const isListening = async () => (await lstat(socket).catch(undefinedIfMissing))?.isSocket() === true;
    try {
      if ((await engine.inspect(name, signal))?.state === 'running' && (await isListening())) return socket;
      // A stopped relay is not started again, because an upgrade of the host may have changed the libraries that it mounts.
      await this.remove(containerId, signal);
      await makePrivateDirectory(this.#directory);
      await makePrivateDirectory(folder);
      await writeFile(join(folder, 'run'), SCRIPT);
      if ((await engine.findImage(PAUSE_IMAGE, signal)) === undefined)
        await engine.importImage(PAUSE_IMAGE, pauseArchive(dockerArch(process.arch)), signal);
      await engine.start(await engine.create(await relayRequest(name, folder), signal), signal);
      for (let polls = 0; polls < START_ATTEMPTS && (await pause(systemClock, START_POLL_MS, signal)); polls++)
        if (await isListening()) return socket;
      throw new Error((await engine.logsTail(name, 5, signal)) || 'socat did not open the socket');
    } catch (cause) {
      if (cause instanceof ShoalError && cause.code !== 'not-ready') throw cause;
      throw new ShoalError('create-failed', msg('log-sources.relay-failed', { reason: messageOfError(cause) }), {
        cause,
      });
    }
  }

  async list(): Promise<readonly string[]> {
    return (await readdir(this.#directory).catch(undefinedIfMissing)) ?? [];
  }

  async remove(containerId: string, signal: AbortSignal): Promise<void> {
    await this.#engine.remove(relayName(containerId), signal);
    await rm(join(this.#directory, containerId), { recursive: true, force: true });
  }
}

async function relayRequest(name: string, folder: string): Promise<CreateContainer> {
  const { files, env } = await findPrograms(['socat', 'sh', 'dd', 'tr']);
  return {
    name,
    image: PAUSE_IMAGE,
    entrypoint: ['/bin/socat', '-u', 'UNIX-RECV:/work/log,umask=0111', 'EXEC:/bin/sh /work/run,nofork'],
    env,
    files: [...files, { source: folder, target: '/work', isWritable: true }],
    volumes: [],
    labels: {},
    network: 'none',
    ports: [],
    memoryLimitBytes: 32 * 1024 ** 2,
    cpuMilli: 250,
    init: false,
    stopSignal: 'SIGKILL',
    stopGraceMs: 0,
    logMaxBytes: 20 * 1024 ** 2,
    options: { tty: true, readOnly: true, capDrop: ['ALL'], securityOpt: ['no-new-privileges', 'label=disable'] },
  };
}

import { readdir, readFile } from 'node:fs/promises';
import type Docker from 'dockerode';

/** A process gets 40 polls (2 seconds) to exit after SIGHUP. */
const HANG_UP_POLLS = 40;
const POLL_MS = 50;

/**
 * Ends an exec process with signals. Docker has no API for this, and closing the connection leaves the process running.
 * Does nothing if the process is not visible in the agent's /proc; it then runs until its container stops.
 */
export async function endExec(docker: Docker, exec: Docker.Exec): Promise<void> {
  const found = await exec.inspect();
  if (!found.Running || found.Pid <= 0) return;
  const pid = await pidOf(found);
  if (pid === undefined) return;
  await send(docker, found, pid, 'HUP');
  for (let poll = 0; poll < HANG_UP_POLLS; poll++) {
    if (!(await exec.inspect()).Running) return;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  // Look the process up again, in case its PID has been reused.
  if ((await pidOf(found)) === pid) await send(docker, found, pid, 'KILL');
}

/** Finds the process's PID in the agent's PID namespace. Docker may run in a different one, where PIDs differ. */
async function pidOf({ Pid, ContainerID }: Docker.ExecInspectInfo): Promise<number | undefined> {
  if (await isIn(Pid, ContainerID)) return Pid;
  for (const name of await readdir('/proc')) {
    if (!/^\d+$/.test(name)) continue;
    if ((await namespacePids(Number(name))).includes(Pid) && (await isIn(Number(name), ContainerID)))
      return Number(name);
  }
  return undefined;
}

/** Checks whether the process's cgroup path contains the container id. */
const isIn = async (pid: number, containerId: string): Promise<boolean> =>
  (await readFile(`/proc/${pid}/cgroup`, 'latin1').catch(() => '')).includes(containerId);

/** Returns the process's PID in each namespace, from the agent's to the container's. */
async function namespacePids(pid: number): Promise<readonly number[]> {
  const status = await readFile(`/proc/${pid}/status`, 'latin1').catch(() => '');
  return (/^NSpid:(.*)$/m.exec(status)?.[1] ?? '').trim().split(/\s+/).map(Number);
}

async function send(
  docker: Docker,
  { ContainerID, ProcessConfig }: Docker.ExecInspectInfo,
  pid: number,
  signal: 'HUP' | 'KILL',
): Promise<void> {
  try {
    process.kill(pid, `SIG${signal}`);
  } catch {
    // The agent may not signal other users' processes, so use the container's shell. Few images have a `kill` binary.
    const pids = await namespacePids(pid);
    if (pids.length < 2) return;
    const { user } = ProcessConfig;
    const exec = await docker.getContainer(ContainerID).exec({
      Cmd: ['/bin/sh', '-c', `kill -${signal} ${pids.at(-1)}`],
      ...(user ? { User: user } : {}),
    });
    await exec.start({ Detach: true });
  }
}

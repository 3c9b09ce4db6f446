import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployOf } from '../../framework/agent-scenario.ts';

export const job = { stack: 'team', app: 'job' };

/** Builds the command that `shoal run team/job` sends. */
export const runOf = (script: string, spec: Partial<VersionSpec> = {}): CommandOf<'app.deploy'> => ({
  ...deployOf(job.app, 1, { command: ['sh', '-c', script], ...spec }),
  mode: 'job',
  startsRun: true,
});

export const onHost = (number: number): Partial<VersionSpec> => ({
  constraints: [{ label: 'host', op: '==', values: [`h${number}`] }],
});

/** Counts the container starts on all engines. */
export const starts = (mesh: MemoryMesh): number =>
  mesh.hosts.reduce((sum, { engine }) => sum + (engine.calls.get('start') ?? 0), 0);

/** Returns the job's steward, and the two other hosts of a mesh of three. */
export function roles(mesh: MemoryMesh) {
  const steward = mesh.stewardOf('apps/team/job');
  const [worker = 0, other = 0] = [1, 2, 3].filter((number) => number !== steward);
  return { steward, worker, other };
}

export const runsOn = (mesh: MemoryMesh, via: number): readonly Run[] => mesh.host(via).platform.runs(job);

/** Waits until the newest run, as one host sees it, has this state or has finished. */
export async function reached(mesh: MemoryMesh, via: number, state?: Run['state']): Promise<Run> {
  const latest = () => runsOn(mesh, via).at(-1);
  const isThere = (run = latest()) => run !== undefined && (state === undefined ? !isActive(run) : run.state === state);
  await mesh.until(`a run that is ${state ?? 'finished'}`, () => isThere(), 120_000);
  const run = latest();
  if (run === undefined) throw new Error('the run is gone');
  return run;
}

/** Simulates a power failure. */
export function powerOff(mesh: MemoryMesh, number: number): void {
  mesh.kill(number);
  mesh.host(number).engine.crash();
}

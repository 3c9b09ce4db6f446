import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { count, printableLine } from '../../view/format.ts';

/** Adds `host pool wait`. The other commands of pools follow from their declaration. */
export function addHostPool(host: Command, handle: Handle): void {
  const wait = host
    .command('pool')
    .description('Manage pools that create and delete cloud machines (mesh admins only)')
    .command('wait')
    .description('Show the progress until a pool has its size, is removed or has a problem');
  handle(wait.argument('<machine-pool>'), waitForPool);
}

async function waitForPool(session: Session, _flags: object, [name = '']: readonly string[]): Promise<void> {
  const api = await session.api();
  session.clearDeadline();
  for (let printed: string[] = []; ; await sleep(1_000, undefined, { signal: session.signal })) {
    const { item: pool } = await api.find('getMachinePool', { params: { name } });
    if (pool === undefined) return session.done(`machine pool ${name} does not exist`);
    const { machines, problems, min, max } = pool;
    const lines = machines.map((machine) => `${machine.name} ${machine.phase}`);
    for (const line of lines) if (!printed.includes(line)) session.info(line);
    printed = lines;
    if (problems[0])
      throw new CliError(exitCodes.failed, printableLine(problems[0].detail), { next: `shoal host pool show ${name}` });
    const active = machines.filter(({ phase }) => phase !== 'deleting');
    const hasSize = active.length >= min && active.length <= max && active.every(({ phase }) => phase === 'joined');
    if (hasSize && !pool.isDeleting)
      return session.done(`machine pool ${name} has ${count(active.length, 'machine')}`, pool);
  }
}

import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { run } from './run.ts';

/**
 * Checks that Docker's rules for published ports have not been flushed, which only a restart of Docker repairs. An engine may be set up
 * without such rules, so they are expected only if they have been seen since the boot.
 *
 * @param directory the service's state directory
 * @throws ShoalError not-ready if they are gone
 */
export async function checkDockerRules(directory: string): Promise<void> {
  const seenPath = join(directory, 'docker-rules-seen');
  const rules = await run('iptables', ['--wait', '--table', 'nat', '--list-rules', 'PREROUTING']);
  if (rules.includes(' -j DOCKER\n')) await writeFile(seenPath, '');
  else if (existsSync(seenPath)) throw new ShoalError('not-ready', msg('dataplane.docker-rules-missing'));
}

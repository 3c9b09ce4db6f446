import { address } from '../core/literals.ts';
import { chain, replaceTable } from '../core/nft-syntax.ts';
import { TABLE } from '../core/ruleset.ts';
import type { ResolverRedirect } from '../dataplane.ts';
import { run } from './run.ts';

const DOCKER_RESOLVER = '127.0.0.11';

/** See `Dataplane.redirectResolver`. */
export async function redirectResolver(redirect: ResolverRedirect): Promise<void> {
  const namespace = `--net=${redirect.namespacePath}`;
  // A packet from 127.0.0.1 could not leave the container. The kernel refuses this source in any other namespace.
  const route = ['local', DOCKER_RESOLVER, 'dev', 'lo', 'src', address(redirect.address)];
  await run('nsenter', [namespace, 'ip', 'route', 'replace', ...route]);
  const rules = chain('resolver', [
    // Docker's own rule, at priority -100, leads to a random port of the same address.
    'type nat hook output priority -110;',
    `ip daddr ${DOCKER_RESOLVER} meta l4proto { tcp, udp } th dport 53 dnat to ${address(redirect.gateway)}`,
    `ip daddr ${DOCKER_RESOLVER} drop`,
  ]);
  await run('nsenter', [namespace, 'nft', '-f', '-'], replaceTable(`ip ${TABLE}_dns`, rules));
}

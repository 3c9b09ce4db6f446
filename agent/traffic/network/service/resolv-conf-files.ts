import { chmod, writeFile } from 'node:fs/promises';
import { gatewayOf } from '../../../../protocol/ipv4.ts';
import { readIfPresent } from '../../../foundation/lib/local-files.ts';
import { address as checkedAddress } from '../core/literals.ts';
import type { NetworkState } from '../core/network-state.ts';
import { ownResolvConfPath, renderResolvConf } from '../core/resolv-conf.ts';

/** Writes in place, because containers have mounted these very files. There is at most one for each address of the subnet. */
export async function writeResolvConfs(shared: string, { subnet, dnsClients = [] }: NetworkState): Promise<void> {
  const host = (await readIfPresent('/etc/resolv.conf'))?.toString() ?? '';
  for (const client of [undefined, ...dnsClients]) {
    const path = client === undefined ? shared : ownResolvConfPath(shared, checkedAddress(client.address));
    const wanted = renderResolvConf(gatewayOf(subnet), host, client);
    if (wanted === (await readIfPresent(path))?.toString()) continue;
    await writeFile(path, wanted);
    await chmod(path, 0o644);
  }
}

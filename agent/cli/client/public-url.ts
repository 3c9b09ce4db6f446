import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { publicOrigin } from '../../../protocol/traffic/public-origin.ts';
import type { Api } from './api.ts';

/** Returns the URL at which other machines reach the API and the console. */
export async function publicUrl(api: Api): Promise<string | undefined> {
  const url = api.transport.member();
  if (url.protocol !== 'http:') return url.origin;
  const { hostId } = await api.call('getMesh');
  const { item: own } = await api.find('getHost', { params: { host: hostId } });
  const others = own?.isBehindNat ? await api.list('listHosts') : [];
  const host = others.find(({ status, isBehindNat }) => isAlive(status) && !isBehindNat) ?? own;
  return publicOrigin(url.origin, host?.api);
}

import type {
  NetworkApp,
  NetworkContainer,
  NetworkState,
} from '../../../../agent/traffic/network/core/network-state.ts';
import type { ContainerId, HostId } from '../../../../protocol/ids.ts';

/** Creates a ready container of `STACK/APP` on its stack's default network. */
export function containerAt(address: string, appKey: string, fields: Partial<NetworkContainer> = {}): NetworkContainer {
  const [stack = '', app = ''] = appKey.split('/');
  return {
    id: address as ContainerId,
    hostId: 'h1' as HostId,
    address,
    stack,
    app,
    networks: [`${stack}/default`],
    cluster: 'default',
    replica: 0,
    version: 1,
    isReady: true,
    isInternal: false,
    isHostMode: false,
    ...fields,
  };
}

/** Creates the app `STACK/APP` on its stack's default network, with endpoints at these addresses. */
export function networkAppOf(
  appKey: string,
  endpoints: readonly string[],
  fields: Partial<NetworkApp> = {},
): NetworkApp {
  const [stack = '', app = ''] = appKey.split('/');
  const endpoint = { hostId: 'h1' as HostId, replica: 0, version: 1, weight: 1, isCanary: false };
  return {
    stack,
    app,
    networks: [{ name: `${stack}/default` }],
    endpoints: endpoints.map((address) => ({ ...endpoint, containerId: address as ContainerId, address })),
    ...fields,
  };
}

export const stateOf = (subnet: string, fields: Partial<NetworkState>): NetworkState => ({
  range: '10.0.0.0/15',
  appAddressRange: '10.1.0.0/16',
  subnet,
  port: 7_423,
  mtu: 1_420,
  peers: [],
  containers: [],
  apps: [],
  portForwards: [],
  proxyRedirects: [],
  ...fields,
});

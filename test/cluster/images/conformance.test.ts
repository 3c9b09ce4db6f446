/** @module-tag long */
import { registryConformance } from '../../conformance/images/registry/registry.suite.ts';
import { forwardIntoHost } from '../../framework/port-forward.ts';
import { RealCluster } from '../../framework/real-cluster.ts';

const REGISTRY_PORT = 5_000;

registryConformance("an agent's registry on a mesh of three hosts", async () => {
  const cluster = await RealCluster.up({ purpose: 'c', hosts: 3, engines: false });
  try {
    const { baseUrl, close } = await forwardIntoHost(cluster.host(1), REGISTRY_PORT);
    return {
      baseUrl,
      headers: { Authorization: `Bearer ${await cluster.host(1).token()}` },
      dispose: async () => {
        await close();
        await cluster.down();
      },
    };
  } catch (error) {
    await cluster.down();
    throw error;
  }
});

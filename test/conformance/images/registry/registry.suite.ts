import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RegistryClient } from './client.ts';
import { listsSuite } from './lists.suite.ts';
import { manifestsSuite } from './manifests.suite.ts';
import { pullSuite } from './pull.suite.ts';
import { pushSuite } from './push.suite.ts';

export interface RegistryWorld {
  /** Such as `http://127.0.0.1:5000`. */
  readonly baseUrl: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly dispose: () => Promise<void>;
}

/** Checks the OCI distribution spec 1.1 over HTTP. The registry may contain other content. */
export function registryConformance(name: string, makeWorld: () => Promise<RegistryWorld>): void {
  describe(`${name}: OCI distribution spec`, () => {
    let world: RegistryWorld;
    beforeAll(async () => {
      world = await makeWorld();
    });
    afterAll(() => world.dispose());
    const client = () => new RegistryClient(world.baseUrl, world.headers);

    it('identifies itself as a registry at /v2/', async () => {
      const reply = await client().ask('GET', '/v2/');
      expect(reply.status).toBe(200);
      expect(reply.headers['docker-distribution-api-version']).toBe('registry/2.0');
      expect((await client().ask('GET', '/v2')).status).toBe(200);
    });

    pushSuite(client);
    pullSuite(client);
    manifestsSuite(client);
    listsSuite(client);
  });
}

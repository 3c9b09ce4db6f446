import Type from 'typebox';
import { ControllerCheck } from '../../../protocol/schemas/foundation/controller-failure.ts';
import { NetworkCheck } from '../../../protocol/schemas/traffic/network.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { ref } from '../../foundation/http/schemas.ts';
import { toArchiveFile } from '../../foundation/lib/archive-file.ts';
import type { NetworkApi } from '../../traffic/network/api.ts';
import type { DiagnosticsApi } from './api.ts';

const TYPE = 'application/gzip';

type DiagnosticsPlatform = DiagnosticsApi & HostsApi & NetworkApi;

export const diagnosticsRoutes = defineRoutes<DiagnosticsPlatform>('mesh', (api, { platform, streams }) => {
  api.get('/v1/checks', {
    id: 'checkMesh',
    needs: ['read', 'mesh'],
    description:
      '`controllers` lists the controllers that have failed for at least a minute, on the hosts that respond. `network` checks the ' +
      'network service of the host that serves the request, and the tunnel, MTU and DNS from there to every other host. Another host ' +
      'connects to the TCP ports of its routes. That takes up to 20 s.',
    query: {
      only: Type.Optional(Type.Enum(['controllers', 'network'], { description: 'Leaves the other list empty.' })),
    },
    returns: Type.Object({
      controllers: Type.Array(ControllerCheck),
      network: Type.Array(ref(NetworkCheck)),
    }),
    async handle({ query: { only } }) {
      const isWanted = (check: typeof only) => check === (only ?? check);
      const [controllers, network] = await Promise.all([
        isWanted('controllers') ? platform.checkControllers() : [],
        isWanted('network') ? platform.checkNetwork() : [],
      ]);
      return { controllers, network };
    },
  });

  api.get('/v1/support-bundle', {
    id: 'exportSupportBundle',
    needs: ['backup.export', 'mesh'],
    description:
      'Streams a .tar.gz file with the versions, health, events and service logs of all hosts, with secrets removed. Its `summary.json` lists what could not be collected.',
    returns: { description: 'The archive', content: { [TYPE]: { schema: Type.String() } } },
    handle: (_request, reply) =>
      streams.sendText(reply, TYPE, (signal) => toArchiveFile(platform.supportBundle(signal))),
  });
});

import Type from 'typebox';
import { ControllerCheck } from '../../../protocol/schemas/foundation/controller-failure.ts';
import { DanglingReference } from '../../../protocol/schemas/tenancy/dangling-reference.ts';
import { NetworkCheck } from '../../../protocol/schemas/traffic/network.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { ref } from '../../foundation/http/schemas.ts';
import { toArchiveFile } from '../../foundation/lib/archive-file.ts';
import type { IntegrityApi } from '../../tenancy/integrity/api.ts';
import type { NetworkApi } from '../../traffic/network/api.ts';
import type { DiagnosticsApi } from './api.ts';

const TYPE = 'application/gzip';
const REFERENCES_MAX = 1_000;

type DiagnosticsPlatform = DiagnosticsApi & HostsApi & NetworkApi & IntegrityApi;

export const diagnosticsRoutes = defineRoutes<DiagnosticsPlatform>('mesh', (api, { platform, streams }) => {
  api.get('/v1/checks', {
    id: 'checkMesh',
    needs: ['read', 'mesh'],
    description:
      '`controllers` lists the controllers that have failed for at least a minute, on the hosts that respond. `network` checks the ' +
      'network service of the host that serves the request, and the tunnel, MTU and DNS from there to every other host. Another host ' +
      `connects to the TCP ports of its routes. That takes up to 20 s. \`references\` lists up to ${REFERENCES_MAX} missing objects that apps need to start containers.`,
    query: {
      only: Type.Optional(
        Type.Enum(['controllers', 'network', 'references'], { description: 'Leaves the other lists empty.' }),
      ),
    },
    returns: Type.Object({
      controllers: Type.Array(ControllerCheck),
      network: Type.Array(ref(NetworkCheck)),
      references: Type.Array(DanglingReference),
    }),
    async handle({ query: { only } }) {
      const isWanted = (check: typeof only) => check === (only ?? check);
      const [controllers, network] = await Promise.all([
        isWanted('controllers') ? platform.checkControllers() : [],
        isWanted('network') ? platform.checkNetwork() : [],
      ]);
      const references = isWanted('references') ? platform.danglingReferences().slice(0, REFERENCES_MAX) : [];
      return { controllers, network, references };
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

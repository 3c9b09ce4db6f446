import Type from 'typebox';
import {
  PublicKey,
  ReleaseArchive,
  ReleaseSignature,
  UpgradeRequest,
} from '../../../protocol/schemas/fleet/release.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { uploadOf } from '../../foundation/http/upload.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { ReleasesApi } from './api.ts';

export const releaseRoutes = defineRoutes<ReleasesApi & OperationsPlatform>('members', (api, { platform }) => {
  api.list('/v1/releases', {
    id: 'listReleases',
    needs: ['read', 'mesh'],
    description: 'Lists the uploaded archives of Shoal releases, newest first.',
    item: ReleaseArchive,
    handle: () => platform.releases.uploaded(),
    keyOf: ({ createdAt, sha256 }) => createdAt + sha256,
    order: 'descending',
  });

  api.post('/v1/releases', {
    id: 'addRelease',
    needs: ['release.add', 'mesh'],
    config: { isNoCommand: true, isUpload: true },
    description:
      'Stores the request body, an agent archive sent as `application/gzip`, if its checksum is `sha256`. No host is upgraded.',
    query: { sha256: ReleaseArchive.properties.sha256 },
    returns: { 201: ReleaseArchive },
    async handle(request, reply) {
      // A complete upload is stored even if the client disconnects.
      const context = { actor: actorOf(request), signal: new AbortController().signal };
      return reply.code(201).send(await platform.releases.add(request.query.sha256, uploadOf(request, reply), context));
    },
  });

  api.post('/v1/release-signatures', {
    id: 'verifyRelease',
    needs: ['release.verify', 'mesh'],
    description:
      "Verifies a release's checksums with the pinned key, and sets `signedBy` on the uploaded archives that they list.",
    body: ReleaseSignature,
    example: { checksums: 'CHECKSUMS', signature: 'SIGNATURE' },
    returns: Type.Object({ publicKey: PublicKey }),
    async handle(request, reply) {
      const command = platform.releases.verify(request.body);
      await run(platform, request, reply, command);
      return { publicKey: command.signedBy };
    },
  });

  api.post('/v1/upgrades', {
    id: 'upgradeMesh',
    needs: ['mesh-upgrade.start', 'mesh'],
    description:
      'Upgrades one host at a time to an uploaded release. A host that does not become healthy is rolled back, and the operation pauses. If no key is pinned, the response has `X-Shoal-Warning: no-release-key`.',
    body: UpgradeRequest,
    example: { release: '0.2.1' },
    returns: { 202: Operation },
    async handle(request, reply) {
      if (platform.releases.pinnedKey() === undefined) reply.header('x-shoal-warning', 'no-release-key');
      return runOperation(platform, request, reply, await platform.planMeshUpgrade(request.body));
    },
  });
});

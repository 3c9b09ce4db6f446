import Type from 'typebox';
import {
  ReleaseArchive,
  ReleaseKey,
  ReleaseSignature,
  UpgradeRequest,
} from '../../../protocol/schemas/fleet/release.ts';
import { OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import { uploadOf } from '../../foundation/http/upload.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { ReleasesApi } from './api.ts';

const tags = ['members'];
const controls = [
  ['pause', 'Pauses a mesh upgrade. A host that is restarting finishes first.'],
  ['resume', 'Resumes a paused mesh upgrade, and tries a failed host again.'],
] as const;

export const releaseRoutes: Routes<ReleasesApi & OperationsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/releases',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listReleases',
        description: 'Lists the uploaded archives of Shoal releases, newest first.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(ReleaseArchive) }),
      },
    },
    (request) =>
      pageOfItems(
        platform.releases.uploaded(),
        ({ createdAt, sha256 }) => createdAt + sha256,
        request.query,
        'descending',
      ),
  );

  app.post(
    '/v1/releases',
    {
      config: { ...requires('release.add', 'mesh'), isNoCommand: true, isUpload: true },
      schema: {
        operationId: 'addRelease',
        description:
          'Stores the request body, an agent archive sent as `application/gzip`, if its checksum is `sha256`. No host is upgraded.',
        tags,
        querystring: query({ sha256: ReleaseArchive.properties.sha256 }),
        response: responses({ 201: ref(ReleaseArchive) }),
      },
    },
    async (request, reply) => {
      // A complete upload is stored even if the client disconnects.
      const context = { actor: actorOf(request), signal: new AbortController().signal };
      return reply.code(201).send(await platform.releases.add(request.query.sha256, uploadOf(request, reply), context));
    },
  );

  app.post(
    '/v1/release-signatures',
    {
      config: requires('release.verify', 'mesh'),
      schema: {
        operationId: 'verifyRelease',
        description:
          "Verifies a release's checksums with the pinned key, and sets `signedBy` on the uploaded archives that they list.",
        tags,
        body: ref(ReleaseSignature),
        response: responses({ 200: ref(ReleaseKey) }),
      },
    },
    async (request, reply) => {
      const command = platform.releases.verify(request.body);
      await run(platform, request, reply, command);
      return { publicKey: command.signedBy };
    },
  );

  app.get(
    '/v1/release-key',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getReleaseKey',
        description: 'Returns the key that releases must be signed with.',
        tags,
        response: responses({ 200: ref(ReleaseKey) }),
      },
    },
    () => ({ publicKey: platform.releases.pinnedKey() ?? null }),
  );

  app.put(
    '/v1/release-key',
    {
      config: requires('release-key.set', 'mesh'),
      schema: {
        operationId: 'setReleaseKey',
        description: 'Pins, replaces or removes the key that releases must be signed with.',
        tags,
        body: ref(ReleaseKey),
        response: responses({ 200: ref(ReleaseKey) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'release-key.set', ...request.body });
      return request.body;
    },
  );

  app.post(
    '/v1/upgrades',
    {
      config: requires('mesh-upgrade.start', 'mesh'),
      schema: {
        operationId: 'upgradeMesh',
        description:
          'Upgrades one host at a time to an uploaded release. A host that does not become healthy is rolled back, and the operation pauses. If no key is pinned, the response has `X-Shoal-Warning: no-release-key`.',
        tags,
        body: ref(UpgradeRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      if (platform.releases.pinnedKey() === undefined) reply.header('x-shoal-warning', 'no-release-key');
      return runOperation(platform, request, reply, await platform.planMeshUpgrade(request.body));
    },
  );

  for (const [action, description] of controls) {
    app.post(
      `/v1/upgrades/:operation/${action}`,
      {
        config: requires('mesh-upgrade.control', 'mesh'),
        schema: {
          operationId: `${action}MeshUpgrade`,
          description,
          tags,
          params: Type.Object({ operation: OperationIdSchema }),
          body: ref(NoRequest),
          response: responses({ 202: ref(Operation) }),
        },
      },
      (request, reply) =>
        runOperation(platform, request, reply, {
          kind: 'mesh-upgrade.control',
          operationId: request.params.operation,
          action,
        }),
    );
  }
};

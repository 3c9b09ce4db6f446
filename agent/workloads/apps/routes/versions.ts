import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { VersionRequest } from '../../../../protocol/schemas/workloads/app.ts';
import { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { VersionDiff } from '../../../../protocol/schemas/workloads/version-diff.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { AppsPlatform } from '../api.ts';
import { sortableVersion } from '../records.ts';
import { keepImageQuery, resolveSpec, versionToKeep } from './resolve-image.ts';

const params = Type.Object({ stack: Name, app: AppName });
const numberText = Type.String({ pattern: '^[1-9][0-9]{0,8}$' });
const tags = ['versions'];
const path = '/v1/stacks/:stack/apps/:app/versions';

export const versionRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  const versionsOf = ({ stack, app: name }: { stack: string; app: string }): readonly Version[] => {
    if (platform.app(stack, name) === undefined)
      throw new ShoalError('not-found', msg('apps.app-not-found', { stack, app: name }));
    return platform.versions(stack, name);
  };

  app.get(
    path,
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listVersions',
        description: 'Lists the versions of an app, newest first.',
        tags,
        params,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Version) }),
      },
    },
    (request) => pageOfItems(versionsOf(request.params), keyOf, request.query, 'descending'),
  );

  app.get(
    `${path}/:number`,
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getVersion',
        tags,
        params: Type.Object({ ...params.properties, number: numberText }),
        response: responses({ 200: ref(Version) }),
      },
    },
    (request) => {
      const { number } = request.params;
      const found = versionsOf(request.params).find((version) => version.number === Number(number));
      if (found === undefined) throw versionNotFound(request.params, number);
      return found;
    },
  );

  app.get(
    `${path}/:from/diff/:to`,
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'diffVersions',
        description:
          'Compares two versions. Variables, labels and files are compared one by one, and file contents by digest.',
        tags,
        params: Type.Object({ ...params.properties, from: numberText, to: numberText }),
        response: responses({ 200: ref(VersionDiff) }),
      },
    },
    (request) => {
      const { stack, app: name, from, to } = request.params;
      const numbers = new Set(versionsOf(request.params).map(({ number }) => number));
      const found = platform.diffVersions(stack, name, Number(from), Number(to));
      if (found === undefined) throw versionNotFound(request.params, numbers.has(Number(from)) ? to : from);
      return found;
    },
  );

  app.delete(
    `${path}/:number`,
    {
      config: requires('version.delete', 'app'),
      schema: {
        operationId: 'deleteVersion',
        description:
          'Deletes a version and the files that only it uses. It fails with 409 while the version is in use.',
        tags,
        params: Type.Object({ ...params.properties, number: numberText }),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { number, ...names } = request.params;
      await run(platform, request, reply, { kind: 'version.delete', ...names, version: Number(number) });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    path,
    {
      config: requires('version.create', 'app'),
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'createVersion',
        description:
          'Creates an immutable version, with its image pinned to a digest. If the latest or a deployed version is identical, ' +
          'returns that one instead. File contents are stored separately, and the version lists their digests.',
        tags,
        params,
        querystring: query(keepImageQuery),
        body: ref(VersionRequest),
        response: responses({ 201: ref(Version) }),
      },
    },
    async (request, reply) => {
      const { stack, app: name } = request.params;
      const { spec } = request.body;
      const kept = versionToKeep(platform, request.params, request.query.keepImageOf);
      const user = { actor: actorOf(request), stack, signal: request.signal };
      const resolved = await resolveSpec(platform, { spec }, user, kept);
      const command = { kind: 'version.create', stack, app: name, spec, ...resolved } as const;
      const { body } = await run(platform, request, reply, command);
      const location = `/v1/stacks/${stack}/apps/${name}/versions/${numberOf(body)}`;
      return reply.code(201).header('location', location).send(body);
    },
  );
};

const versionNotFound = ({ stack, app }: Type.Static<typeof params>, version: string): ShoalError =>
  new ShoalError('not-found', msg('apps.version-not-found', { stack, app, version }));

const keyOf = (version: Version): string => sortableVersion(version.number);

function numberOf(body: unknown): number {
  if (typeof body === 'object' && body !== null && 'number' in body && typeof body.number === 'number')
    return body.number;
  throw new ShoalError('internal', msg('apps.version-without-number'));
}

import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import { problemOfError } from '../../../protocol/problem.ts';
import { Problem } from '../../../protocol/schemas/foundation/common.ts';
import {
  CommitRequest,
  CommitResult,
  CopyResult,
  FileAccess,
} from '../../../protocol/schemas/inspection/container-files.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { containerParams, eventStream, query, ref, responses } from '../../foundation/http/schemas.ts';
import { UPLOAD_TYPE, untilClosed, uploadOf } from '../../foundation/http/upload.ts';
import type { FileContext, FilesApi } from './api.ts';

const common = { tags: ['containers'], params: containerParams };
const permission = requires('shell.open', 'container');
const querystring = query({
  path: Type.String({ minLength: 1, maxLength: 4_096, description: 'Absolute, or relative to the working directory.' }),
  ...FileAccess.properties,
});

const contextOf = (reply: FastifyReply): FileContext => ({
  actor: actorOf(reply.request),
  address: reply.request.ip,
  signal: untilClosed(reply),
});

export const containerFileRoutes: Routes<FilesApi> = (app, { platform, streams }) => {
  app.get(
    '/v1/containers/:container/files',
    {
      config: permission,
      schema: {
        ...common,
        operationId: 'downloadContainerFiles',
        summary: 'Copy files from a container',
        description: 'Returns a file or directory of a running container as a .tar.gz file.',
        querystring,
        response: responses({
          200: { description: 'The file', content: { [UPLOAD_TYPE]: { schema: Type.String() } } },
        }),
      },
    },
    async (request, reply) => {
      const file = await platform.containerFiles.download(request.params.container, request.query, contextOf(reply));
      return streams.sendText(reply, UPLOAD_TYPE, () => file);
    },
  );

  app.post(
    '/v1/containers/:container/files',
    {
      config: { ...permission, isNoCommand: true, isUpload: true },
      schema: {
        ...common,
        operationId: 'uploadContainerFiles',
        summary: 'Copy files into a container',
        description:
          'Unpacks the request body, a .tar.gz file sent as `application/gzip`, into the directory `path`. ' +
          'If `path` is not a directory, the archive must have one top-level entry, which is stored as `path`.',
        querystring,
        response: responses({ 200: ref(CopyResult) }),
      },
    },
    (request, reply) =>
      platform.containerFiles.upload(
        request.params.container,
        request.query,
        uploadOf(request, reply),
        contextOf(reply),
      ),
  );

  app.post(
    '/v1/containers/:container/commit',
    {
      config: { ...permission, isNoCommand: true },
      schema: {
        ...common,
        operationId: 'commitContainer',
        summary: 'Save a container as an image',
        description:
          "Pushes the container's file system to the mesh's registry, without its mounts, environment and labels. " +
          'Streams `progress` events, and then `done` or `failed`. Disconnecting cancels the export.',
        body: ref(CommitRequest),
        response: responses({
          200: eventStream({
            progress: Type.Object({ sizeBytes: Type.Integer() }),
            done: ref(CommitResult),
            failed: ref(Problem),
          }),
        }),
      },
    },
    async (request, reply) => {
      const save = await platform.containerFiles.commit(request.params.container, request.body, contextOf(reply));
      return streams.sendEvents(reply, (stream) => {
        void save((sizeBytes) => stream.isFull || stream.send({ event: 'progress', data: { sizeBytes } }))
          .then(
            (data) => stream.send({ event: 'done', data }),
            (error: unknown) => stream.send({ event: 'failed', data: problemOfError(error, request.id) }),
          )
          .finally(() => stream.end());
        return () => {};
      });
    },
  );
};

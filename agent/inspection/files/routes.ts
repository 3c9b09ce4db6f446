import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { Problem } from '../../../protocol/schemas/foundation/common.ts';
import {
  CommitRequest,
  CommitResult,
  CopyResult,
  FileAccess,
} from '../../../protocol/schemas/inspection/container-files.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { containerParams, eventStream, ref } from '../../foundation/http/schemas.ts';
import { UPLOAD_TYPE, untilClosed, uploadOf } from '../../foundation/http/upload.ts';
import type { FileContext, FilesApi } from './api.ts';

const params = containerParams;
const needs = ['shell.open', 'container'] as const;
const query = {
  path: Type.String({ minLength: 1, maxLength: 4_096, description: 'Absolute, or relative to the working directory.' }),
  ...FileAccess.properties,
};

const contextOf = (reply: FastifyReply): FileContext => ({
  actor: actorOf(reply.request),
  address: reply.request.ip,
  signal: untilClosed(reply),
});

export const containerFileRoutes = defineRoutes<FilesApi>('containers', (api, { platform, streams }) => {
  api.get('/v1/containers/:container/files', {
    id: 'downloadContainerFiles',
    needs,
    summary: 'Copy files from a container',
    description: 'Returns a file or directory of a running container as a .tar.gz file.',
    params,
    query,
    returns: { description: 'The file', content: { [UPLOAD_TYPE]: { schema: Type.String() } } },
    async handle(request, reply) {
      const file = await platform.containerFiles.download(request.params.container, request.query, contextOf(reply));
      return streams.sendText(reply, UPLOAD_TYPE, () => file);
    },
  });

  api.post('/v1/containers/:container/files', {
    id: 'uploadContainerFiles',
    needs,
    config: { isNoCommand: true, isUpload: true },
    summary: 'Copy files into a container',
    description:
      'Unpacks the request body, a .tar.gz file sent as `application/gzip`, into the directory `path`. ' +
      'If `path` is not a directory, the archive must have one top-level entry, which is stored as `path`.',
    params,
    query,
    returns: CopyResult,
    handle: (request, reply) =>
      platform.containerFiles.upload(
        request.params.container,
        request.query,
        uploadOf(request, reply),
        contextOf(reply),
      ),
  });

  api.post('/v1/containers/:container/commit', {
    id: 'commitContainer',
    needs,
    config: { isNoCommand: true },
    summary: 'Save a container as an image',
    description:
      "Pushes the container's file system to the mesh's registry, without its mounts, environment and labels. " +
      'Streams `progress` events, and then `done` or `failed`. Disconnecting cancels the export.',
    params,
    body: CommitRequest,
    example: { image: 'shop/web:debug' },
    returns: eventStream({
      progress: Type.Object({ sizeBytes: Type.Integer() }),
      done: ref(CommitResult),
      failed: ref(Problem),
    }),
    async handle(request, reply) {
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
  });
});

import { isUtf8 } from 'node:buffer';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { FileDigest } from '../../../../protocol/schemas/workloads/file.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { downloadHeaders } from '../../../foundation/http/upload.ts';
import type { AppsPlatform } from '../api.ts';

const bytes = {
  description: 'The raw content of the file.',
  content: {
    'text/plain': { schema: Type.String() },
    'application/octet-stream': { schema: Type.String() },
  },
};

const typeOf = (content: Uint8Array): string =>
  isUtf8(content) && !content.includes(0) ? 'text/plain; charset=utf-8' : 'application/octet-stream';

export const fileRoutes = defineRoutes<AppsPlatform>('versions', (api, { platform }) => {
  api.get('/v1/stacks/:stack/apps/:app/files/:sha256', {
    id: 'getFile',
    needs: ['config.read', 'app'],
    summary: 'Get a configuration file',
    description: 'Returns the content of a configuration file by its SHA-256 digest.',
    params: Type.Object({ stack: Name, app: AppName, sha256: FileDigest }),
    returns: bytes,
    handle(request, reply) {
      const { stack, app: name, sha256 } = request.params;
      const content = platform.file(stack, name, sha256);
      if (content === undefined)
        throw new ShoalError('not-found', msg('apps.file-not-found', { stack, app: name, sha256 }));
      return reply.headers(downloadHeaders).header('etag', `"${sha256}"`).type(typeOf(content)).send(content);
    },
  });
});

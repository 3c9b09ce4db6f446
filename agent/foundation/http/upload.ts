import type { Socket } from 'node:net';
import { errorCodes, type FastifyReply, type FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Api } from './typed.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Marks a route whose body is a file, which its handler reads with `uploadOf`. */
    isUpload?: boolean;
  }
}

export const UPLOAD_TYPE = 'application/gzip';
const IDLE_MS = 60_000;
/** How long a client has to read an early error response, before its unfinished upload is disconnected. */
const LINGER_MS = 5_000;
/** File contents are untrusted. These headers make a browser download them, without sniffing their type or running them. */
export const downloadHeaders = {
  'content-disposition': 'attachment',
  'content-security-policy': "default-src 'none'; sandbox",
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
} as const;

const uploading = new WeakSet<Socket>();

/** Whether a connection is exempt from the time limit for sending a request. */
export const isUploading = (socket: Socket): boolean => uploading.has(socket);

/** Lets upload routes receive a file. Nothing is read before the handler runs, and so before access is checked. */
export function acceptUploads(app: Api): void {
  app.addContentTypeParser(UPLOAD_TYPE, (request, _body, done) =>
    done(request.routeOptions.config.isUpload ? null : new errorCodes.FST_ERR_CTP_INVALID_MEDIA_TYPE()),
  );
}

/** Streams a request's body, for as long as the client keeps sending. The caller must limit its size. */
export async function* uploadOf({ raw }: FastifyRequest, reply: FastifyReply): AsyncGenerator<Uint8Array> {
  const { socket } = raw;
  // A slow reader, such as a database that builds an index, is not the client's fault.
  let isWaiting = true;
  const idle = setTimeout(() => isWaiting && raw.destroy(), IDLE_MS).unref();
  uploading.add(socket);
  reply.raw.once('close', () => {
    uploading.delete(socket);
    if (!raw.readableEnded) setTimeout(() => raw.destroy(), LINGER_MS).unref();
  });
  try {
    for await (const chunk of raw.iterator({ destroyOnReturn: false })) {
      isWaiting = false;
      yield chunk;
      isWaiting = true;
      idle.refresh();
    }
  } finally {
    clearTimeout(idle);
  }
}

/** Unlike `request.signal`, this signal does not abort when the request's body has been read. */
export function untilClosed(reply: FastifyReply): AbortSignal {
  const closed = new AbortController();
  const abort = () => closed.abort(new ShoalError('interrupted', msg('archives.disconnected')));
  if (reply.raw.destroyed) abort();
  else reply.raw.once('close', abort);
  return closed.signal;
}

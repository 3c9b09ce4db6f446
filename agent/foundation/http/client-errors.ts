import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isUploading } from './upload.ts';

/** Responds to invalid HTTP with a problem document, and closes the connection because the rest of it cannot be parsed. */
export function onClientError(error: Error & { readonly code?: string }, socket: Socket): void {
  if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT' && isUploading(socket)) return;
  if (socket.writable && error.code !== 'ECONNRESET') {
    const problem = problemOfError(asShoalError(error.code));
    const body = JSON.stringify(problem);
    const head = [
      `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}`,
      'content-type: application/problem+json',
      `content-length: ${Buffer.byteLength(body)}`,
      'connection: close',
    ];
    socket.write(`${head.join('\r\n')}\r\n\r\n${body}`);
  }
  socket.destroy();
}

/** Maps the error codes of Node.js and its HTTP parser. */
function asShoalError(code: string | undefined): ShoalError {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return new ShoalError('too-large', msg('http.headers-too-large'));
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new ShoalError('invalid-request', msg('http.request-timeout'));
    default:
      return new ShoalError('invalid-request', msg('http.not-http'));
  }
}

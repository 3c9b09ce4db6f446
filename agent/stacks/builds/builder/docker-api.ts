import { once } from 'node:events';
import { type ClientRequest, type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { jsonLines } from '../../../foundation/docker/dockerode/json-lines.ts';
import { failureOf } from '../../../foundation/docker/dockerode/pull-progress.ts';

type Query = Readonly<Record<string, string>>;

/** Calls Docker for one build. dockerode would open its own BuildKit session, which needs a gRPC library and has no secrets. */
export class DockerApi {
  readonly #socketPath: string;
  readonly #signal: AbortSignal;

  constructor(socketPath: string, signal: AbortSignal) {
    this.#socketPath = socketPath;
    this.#signal = signal;
  }

  /** Starts a request. The caller ends it. */
  open(method: string, path: string, query: Query = {}, headers: OutgoingHttpHeaders = {}): ClientRequest {
    const options = { socketPath: this.#socketPath, signal: this.#signal, agent: false, method, headers };
    // After the headers, the response reports errors too.
    return request({ ...options, path: `${path}?${new URLSearchParams(query)}` }).on('error', () => {});
  }

  async json<T>(method: string, path: string, query?: Query): Promise<T> {
    return (await json(await responseOf(this.open(method, path, query).end()))) as T;
  }
}

async function responseOf(sent: ClientRequest): Promise<IncomingMessage> {
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  if (response.statusCode === 200) return response;
  const { message } = (await json(response)) as { message?: unknown };
  throw new ShoalError('create-failed', verbatim(String(message)));
}

/** Reads the progress of a build or a push to its end. @throws ShoalError with the failure that Docker reports */
export async function followProgress(
  sent: ClientRequest,
  onEvent?: (event: Record<string, unknown>) => void,
): Promise<void> {
  for await (const event of jsonLines(await responseOf(sent))) {
    const failure = failureOf(event);
    if (failure !== undefined) throw new ShoalError('create-failed', verbatim(failure));
    onEvent?.(event);
  }
}

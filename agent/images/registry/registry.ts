import type { IncomingMessage, ServerResponse } from 'node:http';
import { ShoalError } from '../../../protocol/errors.ts';
import { upstreamOf } from '../../../protocol/image-reference.ts';
import type { Clock } from '../../lib/clock.ts';
import { assertNever } from '../../lib/core/context.ts';
import type { Log } from '../../lib/log.ts';
import type { BlobStore } from '../blob-store/blob-store.ts';
import type { RegistryAccess, RegistryBackend } from '../registry-backend.ts';
import { serveBlob } from './blobs.ts';
import { serveCatalog } from './catalog.ts';
import { Exchange } from './exchange.ts';
import { type Binding, type ListenAddress, type Listener, openListener } from './listener.ts';
import { type Authenticate, Login } from './login.ts';
import { serveManifest } from './manifests.ts';
import type { Parts } from './parts.ts';
import { servePing } from './ping.ts';
import { serveReferrers } from './referrers.ts';
import { asRegistryError, notAllowed, RegistryError } from './registry-error.ts';
import { parseTarget, type Role, type Route, type Target } from './route.ts';
import { SentBlobs } from './sent-blobs.ts';
import { serveTags } from './tags.ts';
import { UploadSessions } from './upload-sessions.ts';
import { serveUpload, serveUploads } from './uploads.ts';

/** Requests under way at once, of all listeners: one connection may send many without waiting for answers. */
const EXCHANGES_MAX = 2_048;

export interface RegistryOptions {
  readonly backend: RegistryBackend;
  readonly store: BlobStore;
  readonly clock: Clock;
  readonly log: Log;
}

export interface ListenOptions {
  readonly address: string;
  /** 0: any that is free. */
  readonly port: number;
  readonly role: Role;
  readonly tls?: Binding['tls'];
  /** Required of every request when it is given. */
  readonly authenticate?: Authenticate;
}

/** The OCI distribution API of one member. */
export interface Registry {
  /** @throws ShoalError conflict when the port is taken, invalid-request */
  listen(options: ListenOptions): Promise<ListenAddress>;
  addresses(): readonly ListenAddress[];
  /** Ends listeners, connections and what waits for them. */
  close(): Promise<void>;
}

/** Serves the mesh's images by the OCI distribution-spec 1.1, as many listeners as asked for. */
export function createRegistry({ backend, store, clock, log }: RegistryOptions): Registry {
  const parts: Parts = { backend, store, uploads: new UploadSessions(store), sent: new SentBlobs(store, clock), clock };
  const listeners: Listener[] = [];
  let underWay = 0;

  const handle = async (exchange: Exchange, role: Role, login: Login | undefined): Promise<void> => {
    let place: Route['kind'] = 'ping';
    underWay++;
    try {
      if (underWay > EXCHANGES_MAX) throw new RegistryError(503, 'UNKNOWN', 'Too many requests at once.');
      const access = await login?.check(exchange.request);
      const target = parseTarget(exchange.request.url ?? '', role);
      place = target.route.kind;
      if (access === 'pull') await checkPull(exchange, target, backend);
      if (role === 'hub-mirror' && !exchange.isRead) throw notAllowed('GET, HEAD');
      await serve(exchange, target, access ?? 'push', parts);
    } catch (error) {
      answerError(exchange, error, place, log);
    } finally {
      underWay--;
      log.debug({ place, method: exchange.request.method, status: exchange.status }, 'answered a registry request');
    }
  };

  return {
    async listen({ address, port, role, tls, authenticate }) {
      const login = authenticate && new Login(authenticate, clock);
      const onRequest = (request: IncomingMessage, response: ServerResponse): void =>
        void handle(new Exchange(request, response, clock), role, login);
      const listener = await openListener({ address, port, tls }, onRequest, log);
      listeners.push(listener);
      return listener.at;
    },
    addresses: () => listeners.map((listener) => listener.at),
    async close() {
      await Promise.all(listeners.splice(0).map((listener) => listener.close()));
    },
  };
}

/**
 * A login that only pulls changes nothing, and gets nothing of other registries, where the mesh has a login of its own: neither
 * by their names, nor a layer of theirs by a name of the mesh.
 */
async function checkPull(exchange: Exchange, { route }: Target, backend: RegistryBackend): Promise<void> {
  if (!exchange.isRead) throw new RegistryError(403, 'DENIED', 'This login may only pull.');
  if ('name' in route && upstreamOf(route.name.repository) !== undefined) {
    throw new RegistryError(403, 'DENIED', 'This login may only pull what was pushed to the mesh.');
  }
  if (route.kind === 'blob' && !(await backend.isNamed(route.name.repository, route.digest))) {
    throw new RegistryError(404, 'BLOB_UNKNOWN', 'No image of this repository has such a blob.');
  }
}

async function serve(
  exchange: Exchange,
  { route, query }: Target,
  access: RegistryAccess,
  parts: Parts,
): Promise<void> {
  switch (route.kind) {
    case 'ping':
      return servePing(exchange);
    case 'catalog':
      return await serveCatalog(exchange, query, access, parts);
    case 'tags':
      return await serveTags(exchange, route.name, query, parts);
    case 'manifest':
      return await serveManifest(exchange, route, parts);
    case 'blob':
      return await serveBlob(exchange, route, parts);
    case 'uploads':
      return await serveUploads(exchange, route.name, query, parts);
    case 'upload':
      return await serveUpload(exchange, route, query, parts);
    case 'referrers':
      return await serveReferrers(exchange, route, query, parts);
    default:
      return assertNever(route);
  }
}

function answerError(exchange: Exchange, thrown: unknown, place: Route['kind'], log: Log): void {
  const known = asRegistryError(thrown, place);
  // Whoever is gone needs no answer; what its leaving broke is no fault.
  if (known === undefined && exchange.isGone) {
    if (exchange.hasStalled) log.warn({ place }, 'a registry request was ended, since nothing came for it');
    exchange.destroy();
    return;
  }
  if (known === undefined) log.error({ error: thrown, place }, 'a registry request failed unexpectedly');
  // Whoever runs the host learns of it too, not only who pulls.
  else if (thrown instanceof ShoalError && known.status >= 500)
    log.warn({ error: thrown, place }, 'a registry request was put off');
  exchange.fail(known ?? unexpected());
}

/** What it was is not told: it may hold paths or secrets. */
const unexpected = (): RegistryError =>
  new RegistryError(
    500,
    'UNKNOWN',
    "The agent failed unexpectedly. Its host's log names the cause: journalctl -u shoal",
  );

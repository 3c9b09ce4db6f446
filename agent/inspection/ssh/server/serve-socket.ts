import type { Socket } from 'node:net';
import ssh2, { type Algorithms, type Connection, type PublicKeyAuthContext } from 'ssh2';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { identifyKey } from '../public-key.ts';
import { SshConnection } from './connection.ts';
import type { SshBackend } from './ssh-backend.ts';

/** An SSH agent offers each of its keys in turn. */
const ATTEMPTS_MAX = 32;
const LOGIN_BYTES_MAX = 128 * 1024;
/** A client that keeps sending requests without reading the responses is disconnected at this backlog. */
const UNSENT_BYTES_MAX = 32 * 2 ** 20;

/** Leaves out SHA-1, and what would block the event loop: finite-field key exchange, compression, and ChaCha20 in WebAssembly. */
const algorithms: Algorithms = {
  kex: {
    remove: (['-exchange-sha256', '14-sha256', '15-sha512', '16-sha512', '17-sha512', '18-sha512'] as const).map(
      (name) => `diffie-hellman-group${name}` as const,
    ),
    append: [],
    prepend: [],
  },
  cipher: ['aes128-gcm@openssh.com', 'aes256-gcm@openssh.com', 'aes128-ctr', 'aes256-ctr'],
  hmac: ['hmac-sha2-256-etm@openssh.com', 'hmac-sha2-512-etm@openssh.com', 'hmac-sha2-256', 'hmac-sha2-512'],
  compress: ['none'],
};

type Admit = (actor: Actor) => string | undefined;

/** Runs the SSH protocol on a paused socket. `admit` returns the reason if a user who has signed in has too many connections. */
export async function serveSocket(socket: Socket, backend: SshBackend, admit: Admit): Promise<void> {
  const hostKeys = [await backend.hostKey.privateKey()];
  if (socket.destroyed) return;
  let isSignedIn = false;
  // Each socket has its own server, so that it gets the current host key.
  new ssh2.Server({ hostKeys, algorithms, ident: 'Shoal' }, (client) => {
    client.on('error', (error) => {
      backend.log.debug({ error }, 'SSH connection failed');
      socket.destroy();
    });
    client.on('rekey', () => isSignedIn || socket.destroy());
    client.once('ready', () => {
      isSignedIn = true;
    });
    authenticate(client, socket, backend, admit);
  }).injectSocket(socket);
  // ssh2 only half-closes the socket, which a client could then keep open.
  socket.once('end', () => socket.destroy()).once('finish', () => socket.destroy());
  socket.on('data', () => {
    if (isSignedIn ? socket.writableLength > UNSENT_BYTES_MAX : socket.bytesRead > LOGIN_BYTES_MAX) socket.destroy();
  });
}

function authenticate(client: Connection, socket: Socket, backend: SshBackend, admit: Admit): void {
  const attempt = { action: 'signInWithSshKey', source: socket.remoteAddress };
  let attempts = 0;
  // Clients try several keys, so only a connection that never signs in is recorded as denied.
  let refused: { target: string; details: string[]; code: string } | undefined;
  socket.once('close', () => refused && backend.audit.record({ ...attempt, ...refused, result: 'denied' }));
  client.on('authentication', (context) => {
    const reject = () => context.reject(['publickey']);
    attempts += 1;
    if (attempts > ATTEMPTS_MAX) return socket.destroy();
    if (context.method !== 'publickey') return reject();
    const { id, fingerprint } = identifyKey(context.key.data);
    const offer = { target: context.username, details: [`key=${fingerprint}`] };
    refused = { ...offer, code: 'unauthenticated' };
    const actor = backend.actorOfKey(id);
    if (actor === undefined) return reject();
    // Without a signature, the client only asks whether this key would be accepted.
    if (context.signature === undefined) return context.accept();
    if (!hasValidSignature(context)) return reject();
    const reason = admit(actor);
    refused = reason === undefined ? undefined : { ...offer, code: 'rate-limited' };
    if (reason !== undefined) {
      explainRefusal(client, reason);
      return context.accept();
    }
    backend.audit.record({ ...attempt, ...offer, actor: actor.id, result: 'succeeded' });
    new SshConnection(socket, backend, { keyId: id, actor, targetName: context.username }).serve(client);
    return context.accept();
  });
}

/**
 * Prints the reason in the client's first session, because ssh2 cannot send text with a failed sign-in. The connection still
 * counts as idle, and ends at the login timeout.
 */
function explainRefusal(client: Connection, reason: string): void {
  const explain = (accept: () => ssh2.ServerChannel) => {
    const channel = accept().on('error', () => {});
    channel.stderr.write(`${reason}\r\n`, () => client.end());
  };
  client.once('session', (accept) => accept().once('shell', explain).once('exec', explain).once('subsystem', explain));
  client.once('tcpip', () => client.end());
}

function hasValidSignature({ key, blob, signature, hashAlgo }: PublicKeyAuthContext): boolean {
  const parsed = ssh2.utils.parseKey(key.data);
  if (parsed instanceof Error || blob === undefined || signature === undefined) return false;
  const isSha1 = parsed.type === 'ssh-rsa' && hashAlgo === undefined;
  // Despite its type, `verify` can also return an Error.
  return !isSha1 && parsed.verify(blob, signature, hashAlgo) === true;
}

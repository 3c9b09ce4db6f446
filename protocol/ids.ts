/** A string type that the compiler treats as distinct from other strings. */
export type Brand<Name extends string> = string & { readonly __brand: Name };

/** The libp2p peer id (Ed25519, base58) of a host's agent. It is the host's only identity. */
export type HostId = Brand<'HostId'>;
/** Identifies a mesh. It is part of every libp2p protocol name, so agents of different meshes cannot connect by accident. */
export type MeshId = Brand<'MeshId'>;
/** Identifies an operation: `op_` and a ULID, so it sorts by time. */
export type OperationId = Brand<'OperationId'>;
/** Identifies one container on one host: `ct_` and a ULID. It is never reused. */
export type ContainerId = Brand<'ContainerId'>;
/** Identifies a host's short-lived reservation in an auction: `rs_` and a ULID. */
export type ReservationId = Brand<'ReservationId'>;

const CROCKFORD = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

/**
 * Creates a 26-character ULID: 48 bits of milliseconds, then 80 random bits, in Crockford base32.
 *
 * @param nowMs milliseconds since the Unix epoch
 * @param random returns a number in [0, 1)
 */
export function ulid(nowMs: number, random: () => number): string {
  let time = '';
  for (let rest = Math.floor(nowMs), i = 0; i < 10; i++, rest = Math.floor(rest / 32))
    time = CROCKFORD[rest % 32] + time;
  let tail = '';
  for (let i = 0; i < 16; i++) tail += CROCKFORD[Math.floor(random() * 32)];
  return time + tail;
}

/** Returns when a ULID was created, in milliseconds since the Unix epoch. */
export const timeOfUlid = (id: string): number =>
  [...id.slice(0, 10)].reduce((timeMs, digit) => timeMs * 32 + CROCKFORD.indexOf(digit), 0);

/** The prefix of each kind of id. */
export const idPrefix = {
  operation: 'op_',
  container: 'ct_',
  reservation: 'rs_',
  token: 'tk_',
  event: 'ev_',
  app: 'app_',
  run: 'rn_',
  seed: 'sd_',
  backup: 'bk_',
  build: 'bd_',
  silence: 'sl_',
} as const;

/** Creates a prefixed id that sorts by time. */
export function newId<T extends string>(kind: keyof typeof idPrefix, nowMs: number, random: () => number): T {
  return (idPrefix[kind] + ulid(nowMs, random)) as T;
}

/** Returns the id of the backup that an operation takes. */
export const backupIdOf = (operationId: string): string => operationId.replace(idPrefix.operation, idPrefix.backup);

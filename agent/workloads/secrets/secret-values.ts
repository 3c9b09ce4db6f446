import { hash } from 'node:crypto';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { SecretVersionRecord } from '../../../protocol/schemas/workloads/secret.ts';
import { SecretName } from '../../../protocol/schemas/workloads/secret-ref.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { secretUsedOnWorker } from './extension-points.ts';
import { secretPurposeOf, secretVersionRecords, stewardKeyOf } from './records.ts';

/** A missing secret, or its mesh key, may still be replicating, so it is looked up several times. */
const ROUNDS = 3;
const PAUSE_MS = 1_000;

/** Asks for the current versions that are newer than the caller's. `id` is empty if the caller has none. */
const NewerRequest = Type.Object({
  stack: Name,
  known: Type.Array(Type.Object({ name: SecretName, id: Type.String({ maxLength: 26 }) }), {
    maxItems: limits.secrets,
  }),
});
type NewerRequest = Type.Static<typeof NewerRequest>;
const newerCall = defineCall('secrets.newer', {
  request: NewerRequest,
  response: Type.Array(SecretVersionRecord, { maxItems: limits.secrets }),
  timeoutMs: 2_000,
});

/** A worker gets secrets only through its view, so it asks whether to wait for that. */
const isCurrentCall = defineCall('secrets.is-current', {
  request: NewerRequest,
  response: Type.Boolean(),
  timeoutMs: 3_000,
});

export interface SecretValuesDeps extends WithExtensions {
  readonly calls: Calls;
  readonly catalog: Pick<Catalog, 'get' | 'list' | 'listReadable' | 'record'>;
  readonly cipher: SecretCipher;
  readonly view: Pick<MeshView, 'stewardOf' | 'abilitiesOf' | 'uplinksOf' | 'assignmentsOn'>;
  readonly clock: Clock;
}

/** Encrypts the values of secrets, and decrypts the current ones. */
export class SecretValues {
  readonly #deps: SecretValuesDeps;

  constructor(deps: SecretValuesDeps) {
    this.#deps = deps;
    const { calls, view, extensions } = deps;
    calls.serve(newerCall, ({ stack, known }) =>
      known.flatMap(({ name, id }) => this.#local(stack, name).filter((current) => current.id > id)),
    );
    calls.serve(
      isCurrentCall,
      async (request, { signal }) => {
        const { stack, known } = request;
        const isNewer = ({ name, id }: (typeof known)[number]) => this.#local(stack, name).some((one) => one.id > id);
        return !known.some(isNewer) && (await this.#askSteward(request, signal)).length === 0;
      },
      {
        allowWorker: ({ stack, known }, from) =>
          view.assignmentsOn(from).some((each) => each.stack === stack) ||
          extensions
            .all(secretUsedOnWorker)
            .some((isUsed) => known.length > 0 && known.every(({ name }) => isUsed(from, stack, name))),
      },
    );
  }

  encrypt(stack: string, name: string, value: Buffer): string {
    return this.#deps.cipher.encrypt(value.toString('base64'), this.#purposeOf(stack, name));
  }

  /** @throws ShoalError not-ready if this host has no mesh key, or another one */
  decrypt({ stack, name, encrypted }: Pick<SecretVersionRecord, 'stack' | 'name' | 'encrypted'>): Buffer {
    return Buffer.from(this.#deps.cipher.decrypt(encrypted, this.#purposeOf(stack, name)), 'base64');
  }

  /** Compares digests, so that the time that it takes says nothing about the stored value. */
  hasValue(stack: string, name: string, value: Buffer): boolean {
    return this.#local(stack, name).some((current) => hash('sha256', this.decrypt(current)) === hash('sha256', value));
  }

  #purposeOf(stack: string, name: string): string {
    return secretPurposeOf(stackIdOf(catalogViewOf(this.#deps.catalog), stack), name);
  }

  /** Returns the current version of each secret, by name. @throws ShoalError create-failed if one is missing */
  async current(
    stack: string,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, SecretVersionRecord>> {
    for (let round = 1; ; round++) {
      const local = new Map(names.flatMap((name) => this.#local(stack, name).map((one) => [name, one] as const)));
      const known = names.map((name) => ({ name, id: local.get(name)?.id ?? '' }));
      // A returning steward may still have a version that was deleted.
      const newer = (await this.#askSteward({ stack, known }, signal)).filter(
        ({ name, id }) => this.#deps.catalog.record(secretVersionRecords.key(stack, name, id))?.deleted !== true,
      );
      const found = new Map([...local, ...newer.map((one) => [one.name, one] as const)]);
      const missing = names.find(
        (name) => !found.has(name) || this.#deps.cipher.lacksKeyFor(found.get(name)?.encrypted ?? ''),
      );
      const isLast = round === ROUNDS || signal.aborted;
      if (missing === undefined && (isLast || !(await this.#isViewBehind({ stack, known }, signal)))) return found;
      if (isLast) throw new ShoalError('create-failed', msg('secrets.unavailable', { secret: `${stack}/${missing}` }));
      await pause(this.#deps.clock, PAUSE_MS, signal);
    }
  }

  /** Returns this member's newest version of a secret, in a list that is empty if it has none. */
  #local(stack: string, name: string): readonly SecretVersionRecord[] {
    const versions = this.#deps.catalog.list(secretVersionRecords.prefix(stack, name));
    return versions.slice(-1).map(({ value }) => value);
  }

  async #isViewBehind(request: NewerRequest, signal: AbortSignal): Promise<boolean> {
    const { calls, view } = this.#deps;
    const [uplink] = view.uplinksOf(calls.hostId);
    return uplink !== undefined && (await calls.tryCall(uplink, isCurrentCall, request, { signal })) === false;
  }

  /** Returns nothing if the steward does not respond, so that containers can start on an isolated host. */
  async #askSteward(request: NewerRequest, signal: AbortSignal): Promise<readonly SecretVersionRecord[]> {
    const { calls, view } = this.#deps;
    const steward = view.stewardOf(stewardKeyOf(request.stack));
    if (steward === undefined || steward === calls.hostId || !view.abilitiesOf(calls.hostId).hasCatalog) return [];
    return (await calls.tryCall(steward, newerCall, request, { signal })) ?? [];
  }
}

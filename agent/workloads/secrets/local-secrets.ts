import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { SecretRef } from '../../../protocol/schemas/workloads/secret-ref.ts';
import { secretPathOf } from '../../../protocol/workloads/secret-refs.ts';
import type { ContainerSecrets, SecretsOwner } from '../runtime/container-secrets.ts';
import type { SecretFiles } from './secret-files.ts';
import type { SecretValues } from './secret-values.ts';
import { fitsVariable } from './variables.ts';

/** As in Docker and Compose, so that a container can read its secrets under any user. */
const DEFAULT_MODE = '0444';

/** Gives this host's containers the current values of their secrets. */
export class LocalSecrets implements ContainerSecrets {
  readonly #values: SecretValues;
  readonly #files: SecretFiles;

  constructor(values: SecretValues, files: SecretFiles) {
    this.#values = values;
    this.#files = files;
  }

  async writeFiles(owner: SecretsOwner, signal: AbortSignal) {
    const refs = (owner.spec.secrets ?? []).flatMap((ref) => {
      const path = secretPathOf(ref);
      return path === undefined ? [] : { ...ref, path };
    });
    const { containerId } = owner;
    return this.#map(owner, refs, signal, async ({ name, path, mode = DEFAULT_MODE, uid = 0, gid = 0 }, value) => ({
      source: await this.#files.put({ containerId, secret: name, mode, uid, gid }, value),
      target: path,
    }));
  }

  async variables(owner: SecretsOwner, signal: AbortSignal) {
    const refs = (owner.spec.secrets ?? []).flatMap(({ name, env }) => (env === undefined ? [] : { name, env }));
    const entries = await this.#map(owner, refs, signal, async ({ env }, value) => {
      // Docker would refuse such a value with an error that quotes it.
      if (!fitsVariable(value)) throw new ShoalError('create-failed', msg('secrets.not-text', { variable: env }));
      return [env, value.toString()] as const;
    });
    return Object.fromEntries(entries);
  }

  retain(isWanted: (containerId: ContainerId) => boolean): Promise<void> {
    return this.#files.retain(isWanted);
  }

  /** Calls `use` with the value of each secret. */
  async #map<R extends SecretRef, T>(
    { stack }: SecretsOwner,
    refs: readonly R[],
    signal: AbortSignal,
    use: (ref: R, value: Buffer) => Promise<T>,
  ): Promise<T[]> {
    if (refs.length === 0) return [];
    const byName = Map.groupBy(refs, ({ name }) => name);
    const results: T[] = [];
    for (const [name, version] of await this.#values.current(stack, [...byName.keys()], signal)) {
      try {
        for (const ref of byName.get(name) ?? []) results.push(await use(ref, this.#values.decrypt(version)));
      } catch (cause) {
        if (!(cause instanceof ShoalError)) throw cause;
        const message = msg('secrets.failed', { secret: `${stack}/${name}`, reason: cause.codedMessage });
        throw new ShoalError('create-failed', message, { cause });
      }
    }
    return results;
  }
}

import type { ContainerId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { Controller, Result } from '../../foundation/lib/controllers/controller.ts';
import { writableFilesOf } from './core/changed-files.ts';
import type { ContainerIdentity } from './core/container.ts';
import type { HostAgentOptions } from './options.ts';

const POLL_MS = 1_000;

type Deps = Pick<HostAgentOptions, 'controllers' | 'isCopyChanged'>;

/** Finds the writable files that containers have changed. It polls only while a container has such files. */
export class ChangedFilesPoller {
  readonly #deps: Deps;
  readonly #onChange: () => void;
  readonly #watched = new Map<ContainerId, { readonly identity: ContainerIdentity; readonly ids: string[] }>();
  readonly #exists: (id: ContainerId) => boolean;
  readonly #controller: Controller;

  constructor(deps: Deps, exists: (id: ContainerId) => boolean, onChange: () => void) {
    this.#deps = deps;
    this.#exists = exists;
    this.#onChange = onChange;
    this.#controller = deps.controllers.define({
      name: 'changed-files',
      keys: () => this.#watched.keys(),
      concurrency: 1,
      reconcile: (id) => this.#poll(id as ContainerId),
    });
  }

  /** @param known what the previous agent process reported */
  watch(identity: ContainerIdentity, known: readonly string[] = []): void {
    if (this.#watched.has(identity.containerId) || writableFilesOf(identity.spec).length === 0) return;
    this.#watched.set(identity.containerId, { identity, ids: [...known] });
    this.#controller.wake(identity.containerId);
  }

  report(state: ContainerState): ContainerState {
    const ids = this.#watched.get(state.id)?.ids;
    return ids?.length ? { ...state, changedFiles: ids.slice(0, limits.changedFiles) } : state;
  }

  async #poll(containerId: ContainerId): Promise<Result> {
    const watched = this.#watched.get(containerId);
    if (watched === undefined || !this.#exists(containerId)) return void this.#watched.delete(containerId);
    const { identity, ids } = watched;
    // A change is never taken back, so a container cannot make its host publish record after record.
    for (const { id, file, extra } of writableFilesOf(identity.spec)) {
      if (ids.includes(id) || !(await this.#deps.isCopyChanged?.(identity, file, extra))) continue;
      ids.push(id);
      this.#onChange();
    }
    return { requeueAfterMs: POLL_MS };
  }
}

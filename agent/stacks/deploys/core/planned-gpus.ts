import type { HostId } from '../../../../protocol/ids.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { gpusOf } from '../../../../protocol/workloads/gpu-requests.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { isGone } from '../../../foundation/hosts/core/placed-container.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { gpuLoadOf, gpuUseOf } from '../../../workloads/placement/core/gpus.ts';
import type { ReplicaGroup } from './replica-groups.ts';

/** Counts the GPUs that each host's replicas use while a plan chooses hosts: those that stay, and those that it has added. */
export class PlannedGpus {
  readonly #view: CatalogView;
  readonly #byHost: ReadonlyMap<HostId, readonly Container[]>;
  readonly #isLeaving: (container: Container) => boolean;
  readonly #added = new Map<HostId, (string | undefined)[]>();

  constructor(
    view: CatalogView,
    byHost: ReadonlyMap<HostId, readonly Container[]>,
    isLeaving: (container: Container) => boolean,
  ) {
    this.#view = view;
    this.#byHost = byHost;
    this.#isLeaving = isLeaving;
  }

  /** Returns the share of a host's GPUs that is in use, or 0 if a group needs none. */
  loadOf({ id, labels }: Host, group: ReplicaGroup): number {
    const [request] = group.flatMap(({ requirement }) => requirement.gpus ?? []);
    if (request === undefined) return 0;
    const staying = (this.#byHost.get(id) ?? []).filter((each) => !this.#isLeaving(each) && !isGone(each));
    const others = [...staying.map((each) => this.#requestOf(each)), ...(this.#added.get(id) ?? [])];
    return gpuLoadOf(gpuUseOf(labels, request, others));
  }

  /** Adds a group to a host. The containers of an unchanged app are counted already. */
  add({ id }: Host, group: ReplicaGroup): void {
    const requests = group.flatMap(({ drafted, requirement }) =>
      drafted.change === 'unchanged' ? [] : (requirement.gpus ?? []),
    );
    if (requests.length > 0) this.#added.set(id, [...(this.#added.get(id) ?? []), ...requests]);
  }

  #requestOf({ stack, app: name, version }: Container): string | undefined {
    const app = readApp(this.#view, stack, name);
    const spec = app && readVersion(this.#view, app, version)?.spec;
    return spec && gpusOf(spec).gpus;
  }
}

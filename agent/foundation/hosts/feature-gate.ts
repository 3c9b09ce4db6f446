import { ShoalError } from '../../../protocol/errors.ts';
import { FEATURES } from '../../../protocol/foundation/features.ts';
import { featuresUsed } from '../../../protocol/foundation/features-used.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { Command } from '../../../protocol/schemas/commands.ts';
import { type AnyRecordKind, mostSpecificFirst } from '../catalog/core/record-kind.ts';
import type { Write } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventsServices } from '../events/index.ts';
import type { MeshView } from './mesh-view.ts';
import { activeFeatureRecords, supportedFeatureRecords } from './records.ts';

interface FeatureGateDeps extends Pick<CatalogServices, 'catalog'>, Pick<EventsServices, 'events'> {
  readonly hostId: HostId;
  readonly name: string;
  readonly view: MeshView;
  readonly recordKinds: readonly AnyRecordKind[];
}

/**
 * Keeps the catalog readable by every member. A feature can be used once all members support it. Its first use makes it active,
 * and from then on an agent without it can neither join nor start. ZFS's feature flags work the same way.
 */
export class FeatureGate {
  readonly #deps: FeatureGateDeps;
  readonly #kinds: readonly AnyRecordKind[];
  /** Without the catalog, this host checks nothing. Its uplink checks its writes and commands. */
  readonly #hasCatalog: boolean;

  constructor(deps: FeatureGateDeps) {
    this.#deps = deps;
    this.#kinds = mostSpecificFirst(deps.recordKinds);
    const { catalog, events, view, name, hostId } = deps;
    this.#hasCatalog = view.abilitiesOf(hostId).hasCatalog;
    if (!this.#hasCatalog) return;
    // This host may have joined, or been downgraded, on the other side of a partition.
    catalog.onChange((keys) => {
      const message = keys.some(activeFeatureRecords.owns) ? this.#whyTooOld(name, FEATURES) : undefined;
      if (message !== undefined) events.record({ kind: 'host.too-old', host: hostId, message });
    });
  }

  /** Checks a command before it is forwarded, because an older steward could not decode it. @throws ShoalError conflict */
  checkCommand(command: Command): void {
    if (this.#hasCatalog) this.#activations(featuresUsed(Command, command));
  }

  /** Returns the writes that activate the features that a batch uses. @throws ShoalError conflict if a member lacks one */
  activationsFor(writes: readonly Write[]): readonly Write[] {
    if (!this.#hasCatalog) return [];
    const usedBy = ({ key, value }: Write) => featuresUsed(this.#kinds.find((kind) => kind.owns(key))?.schema, value);
    return this.#activations(writes.flatMap(usedBy));
  }

  /** Publishes this agent's features in the catalog, where they outlast an outage. */
  async publish(): Promise<void> {
    const { catalog, hostId } = this.#deps;
    if (this.supportedBy(hostId).join() === FEATURES.join()) return;
    await catalog.commit(catalog.draft([{ key: supportedFeatureRecords.key(hostId), value: { features: FEATURES } }]));
  }

  supportedBy(hostId: HostId): readonly string[] {
    return this.#deps.catalog.get(supportedFeatureRecords.key(hostId))?.value.features ?? [];
  }

  /** @throws ShoalError conflict if an agent with these features cannot read the catalog */
  checkAgent(host: string, supported: readonly string[]): void {
    const message = this.#whyTooOld(host, supported);
    if (message !== undefined) throw new ShoalError('conflict', message);
  }

  #whyTooOld(host: string, supported: readonly string[]): Message | undefined {
    const active = this.#deps.catalog.list(activeFeatureRecords.prefix()).map(({ value }) => value.feature);
    const features = active.filter((feature) => !supported.includes(feature));
    return features.length === 0 ? undefined : msg('hosts.agent-too-old', { host, features });
  }

  /** Returns the writes that activate the inactive ones of these features. @throws ShoalError conflict if a member lacks one */
  #activations(features: readonly string[]): readonly Write[] {
    const { catalog, view } = this.#deps;
    return [...new Set(features)].flatMap((feature) => {
      const key = activeFeatureRecords.key(feature);
      if (catalog.get(key) !== undefined) return [];
      const lacking = view.memberIds().filter((hostId) => !this.supportedBy(hostId).includes(feature));
      if (lacking.length === 0) return { key, value: { feature } };
      const hosts = lacking.map((hostId) => view.nameOf(hostId)).sort();
      throw new ShoalError('conflict', msg('hosts.feature-unsupported', { feature, hosts }));
    });
  }
}

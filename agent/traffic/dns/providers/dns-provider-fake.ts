import { msg } from '../../../../protocol/messages/message.ts';
import type { NameChange, ZoneEntry } from './core/plan-changes.ts';
import { type DnsProvider, type ProviderAccess, ProviderError, type ProviderZone } from './dns-provider.ts';

/** Keeps the records of all zones in memory. */
export class FakeDnsProvider implements DnsProvider {
  entries: ZoneEntry[] = [];
  secret = 'c2VjcmV0';
  /** Every request throws this. */
  failure: ProviderError | undefined;
  readonly refusedNames = new Set<string>();
  requests = 0;

  /** Returns the sorted values of a name. */
  valuesOf(name: string): string[] {
    return this.entries.flatMap((entry) => (entry.name === name ? entry.value : [])).sort();
  }

  async read(access: ProviderAccess, zone: string): Promise<ProviderZone> {
    this.#admit(access);
    return { id: zone, entries: [...this.entries] };
  }

  async apply(access: ProviderAccess, _zone: ProviderZone, changes: readonly NameChange[]): Promise<void> {
    this.#admit(access);
    if (changes.some(({ name }) => this.refusedNames.has(name)))
      throw new ProviderError('conflict', msg('dns-sync.change-refused', { reason: 'HTTP 400' }));
    const keyOf = ({ name, type, value }: ZoneEntry) => `${name} ${type} ${value}`;
    const removed = new Set(changes.flatMap(({ remove }) => remove.map(keyOf)));
    this.entries = [
      ...this.entries.filter((entry) => !removed.has(keyOf(entry))),
      ...changes.flatMap(({ add }) => add),
    ];
  }

  #admit({ secret }: ProviderAccess): void {
    this.requests += 1;
    if (this.failure !== undefined) throw this.failure;
    if (secret !== this.secret)
      throw new ProviderError('invalid-request', msg('dns-sync.token-refused', { reason: 'HTTP 403' }));
  }
}

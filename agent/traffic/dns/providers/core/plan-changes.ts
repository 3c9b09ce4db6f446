import { type Message, msg } from '../../../../../protocol/messages/message.ts';

/** A record at a provider. Its name is lowercase, and has no trailing dot. */
export interface ZoneEntry {
  readonly name: string;
  /** The DNS type, or `orphan` for a proof of ownership whose record someone has deleted. */
  readonly type: string;
  readonly value: string;
  /** The id of the mesh that created it. */
  readonly owner?: string | undefined;
  /** What the adapter needs to delete it. */
  readonly id?: string | undefined;
  readonly isProxied?: boolean | undefined;
}

/** The changes of one name, which a provider applies together or not at all. */
export interface NameChange {
  readonly name: string;
  readonly remove: readonly ZoneEntry[];
  readonly add: readonly ZoneEntry[];
  /** Whether it gives the name its first addresses. */
  readonly isFirst?: boolean;
}

export interface NameProblem {
  readonly name: string;
  readonly reason: Message;
}

/** What a zone should contain. */
export interface WantedZone {
  readonly zone: string;
  readonly meshId: string;
  /** Another mesh whose records this one replaces. */
  readonly takeOverFrom?: string | undefined;
  readonly names: readonly string[];
  readonly addresses: readonly string[];
  readonly challenges: readonly { readonly name: string; readonly value: string }[];
}

/** Returns the proof that a mesh created a record. It includes the value, so a record that a user edits becomes the user's. */
export const proofOf = ({ owner, value }: ZoneEntry): string => `shoal=${owner},${value}`;

export function parseProof(text: string): { owner: string; value: string } | undefined {
  const [, owner, value] = /^shoal=([\w-]{1,32}),([\w.:-]{1,64})$/.exec(text) ?? [];
  return owner === undefined || value === undefined ? undefined : { owner, value };
}

/** Returns a name and the domains above it, from the longest to the top-level domain. */
export const withParents = (name: string): string[] =>
  name.split('.').map((_label, index, labels) => labels.slice(index).join('.'));

const isAddress = ({ type }: ZoneEntry): boolean => type === 'A' || type === 'AAAA';
const isSame = (a: ZoneEntry, b: ZoneEntry): boolean => a.type === b.type && a.value === b.value;

/**
 * Compares a provider's records with what the zone should contain. `unused` deletes the names that are no longer wanted.
 * It is separate from `changes`, because it is only right if this member knows all routes.
 */
export function planChanges(wanted: WantedZone, entries: readonly ZoneEntry[]) {
  const { zone, meshId, takeOverFrom } = wanted;
  const isOwn = ({ owner }: ZoneEntry) => owner !== undefined && (owner === meshId || owner === takeOverFrom);
  const byName = Map.groupBy(entries, ({ name }) => name);
  const targets = targetsOf(wanted);
  const changes: NameChange[] = [];
  const conflicts: NameProblem[] = [];

  for (const [name, target] of targets) {
    const found = byName.get(name) ?? [];
    const own = found.filter(isOwn);
    const isRoute = target.every(isAddress);
    const other = found.find((entry) => !isOwn(entry) && (entry.type === 'CNAME' || (isRoute && isAddress(entry))));
    // The adapters leave out the NS records of the apex, so any other is a delegation.
    const delegation = withParents(name).find((each) => byName.get(each)?.some(({ type }) => type === 'NS'));
    if (delegation !== undefined) conflicts.push({ name, reason: msg('dns-sync.delegated', { name, delegation }) });
    else if (other !== undefined) conflicts.push({ name, reason: conflictOf(other, zone) });
    const isFirst = isRoute && !own.some(isAddress);
    // Without any address to offer, the last ones stay.
    if (delegation !== undefined || (other !== undefined && !own.some(isAddress)) || target.length === 0) continue;

    const kept = own.filter((entry) => entry.owner === meshId && target.some((each) => isSame(each, entry)));
    const remove = own.filter((entry) => !kept.includes(entry));
    const staying = found.filter((entry) => !remove.includes(entry));
    const isProxied = own.some((entry) => entry.isProxied);
    const add = target
      .filter((each) => !staying.some((entry) => isSame(each, entry)))
      .map((each) => ({ ...each, isProxied }));
    if (add.length + remove.length > 0) changes.push({ name, remove, add, isFirst });
  }

  const unused = [...byName]
    .filter(([name]) => !targets.has(name))
    .map(([name, found]): NameChange => ({ name, remove: found.filter(({ owner }) => owner === meshId), add: [] }))
    .filter(({ remove }) => remove.length > 0);
  return { changes, unused, conflicts };
}

/** Providers return IPv6 addresses in their shortest form. */
const canonicalAddress = (address: string): string =>
  address.includes(':') ? new URL(`http://[${address}]`).hostname.slice(1, -1) : address;

function targetsOf({ meshId: owner, names, addresses, challenges }: WantedZone): Map<string, ZoneEntry[]> {
  const recordsOf = (name: string): ZoneEntry[] =>
    addresses.map(canonicalAddress).map((value) => ({ name, type: value.includes(':') ? 'AAAA' : 'A', value, owner }));
  const texts = challenges.map(({ name, value }): ZoneEntry => ({ name, type: 'TXT', value, owner }));
  return new Map([...names.map((name) => [name, recordsOf(name)] as const), ...Map.groupBy(texts, ({ name }) => name)]);
}

const conflictOf = ({ name, type, value, owner }: ZoneEntry, zone: string): Message =>
  owner === undefined
    ? msg('dns-sync.conflict', { name, type, value })
    : msg('dns-sync.other-mesh', { name, zone, mesh: owner });

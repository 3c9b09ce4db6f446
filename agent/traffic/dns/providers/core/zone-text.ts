import { DNS_TTL_SECONDS } from '../../../../../protocol/traffic/dns-ttl.ts';
import { type NameChange, parseProof, proofOf, type ZoneEntry } from './plan-changes.ts';

/** Other names and values could end a word or a line of an nsupdate script. */
const SAFE_NAME = /^(\*\.)?[\w-]+(\.[\w-]+)*$/;
const SAFE_VALUE = /^[\w.:=,-]+$/;

/** The proofs of a name are TXT records below it, so that they work at the apex, and stay apart from SPF records. */
const proofNameOf = (name: string): string =>
  name.startsWith('*.') ? `_shoal-wildcard${name.slice(1)}` : `_shoal.${name}`;

function provenNameOf(proofName: string): string | undefined {
  const [, wildcard, name] = /^_shoal(-wildcard)?\.(.+)$/.exec(proofName) ?? [];
  return wildcard === undefined ? name : `*.${name}`;
}

/** Reads the output of `dig AXFR`. Returns undefined unless it is complete (RFC 5936, section 2.2) and its signatures are valid. */
export function parseTransfer(output: string, zone: string): ZoneEntry[] | undefined {
  if (/^;.*(failed|verify|validated|error)/im.test(output)) return undefined;
  const all = [...output.matchAll(/^([^;\s]\S*)\.\s+\d+\s+IN\s+(\S+)\s+(.*)$/gm)].map(
    ([, name = '', type = '', data = '']) => ({ name: name.toLowerCase(), type, value: data.replace(/^"|"$/g, '') }),
  );
  if (all.length < 2 || all[0]?.type !== 'SOA' || all.at(-1)?.type !== 'SOA') return undefined;
  const proofs = new Map<string, ZoneEntry>();
  const records = all.filter(({ name, type, value }) => {
    const proven = provenNameOf(name);
    const proof = type === 'TXT' ? parseProof(value) : undefined;
    if (proven === undefined || proof === undefined || !SAFE_NAME.test(proven)) return type !== 'NS' || name !== zone;
    proofs.set(`${proven} ${value}`, { name: proven, type: 'orphan', ...proof });
    return false;
  });
  const keyOf = ({ name, value }: ZoneEntry) => `${name} ${value}`;
  const owners = new Map(proofs.values().map((proof) => [keyOf(proof), proof.owner]));
  const owned = records.map((record) => ({ ...record, owner: owners.get(keyOf(record)) }));
  const proven = new Set(owned.map((record) => `${record.name} ${proofOf(record)}`));
  return [...owned, ...[...proofs].flatMap(([key, orphan]) => (proven.has(key) ? [] : orphan))];
}

/** Returns the nsupdate commands of a change. It deletes single records, never a whole set. */
export function updateLines({ name, remove, add, isFirst }: NameChange): string[] {
  if (!SAFE_NAME.test(name) || [...remove, ...add].some((entry) => !SAFE_VALUE.test(proofOf(entry))))
    throw new Error(`${JSON.stringify(name)} has a name or value that nsupdate cannot take`);
  const linesOf = (action: string) => (entry: ZoneEntry) => [
    ...(entry.type === 'orphan' ? [] : [`${action} ${name}. ${DNS_TTL_SECONDS} ${entry.type} ${entry.value}`]),
    `${action} ${proofNameOf(name)}. ${DNS_TTL_SECONDS} TXT "${proofOf(entry)}"`,
  ];
  // The server refuses the update if the name has been taken since the zone was read.
  const absent = isFirst ? ['A', 'AAAA', 'CNAME'].map((type) => `prereq nxrrset ${name}. ${type}`) : [];
  return [...absent, ...remove.flatMap(linesOf('update delete')), ...add.flatMap(linesOf('update add'))];
}

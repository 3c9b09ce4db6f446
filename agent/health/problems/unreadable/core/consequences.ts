import { type Message, msg } from '../../../../../protocol/messages/message.ts';

/** What follows when a record is deleted, with the first segments of the keys for which it holds. */
const CONSEQUENCES = [
  ['records.loses-data', 'volumes volumecopies databases adoptedprojects'],
  ['records.loses-backup', 'backups meshbackups backupfiles backuptargets walarchives walpieces seeds hiddenblobs'],
  ['records.loses-image', 'repositories tags manifests buckets bucketobjects'],
  ['records.loses-app', 'stacks stackchunks apps versions files assignments'],
  ['records.loses-secret', 'secrets secretversions meshkeys uploadedcerts sshhostkey'],
  ['records.loses-authority', 'authorities'],
  ['records.loses-token', 'accesstokens tokens'],
  ['records.loses-route', 'routes'],
  ['records.loses-host', 'members'],
  ['records.keeps-eviction', 'evictions'],
  [
    'records.loses-restriction',
    'removedusers secondfactors usedrecoverycodes codeattempts teams owners usednames quotas allowlists networks clusters hosts namespaces',
  ],
  ['records.loses-setting', 'settings'],
] as const;

/** Says what follows if the record with this key is deleted. */
export function consequenceOf(key: string): Message {
  const [kind = ''] = key.split('/');
  const [code] = CONSEQUENCES.find(([, kinds]) => kinds.split(' ').includes(kind)) ?? ['records.loses-other'];
  return msg(code);
}

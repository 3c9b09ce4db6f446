import { hashHex } from '../../../foundation/lib/core/hash.ts';
import type { ContainerIdentity } from './container.ts';

/* Apps store their host names with their data, so these rules must not change. */

/** The length of a DNS label (RFC 1035). Linux allows one more character in a host name. */
const HOSTNAME_MAX = 63;

type Replica = Pick<ContainerIdentity, 'stack' | 'app' | 'cluster' | 'replica'>;

const shortHash = (text: string): string => hashHex(text).slice(0, 6);

/** Shortens a name that is too long. A hash keeps it distinct. */
export const fitHostname = (name: string): string =>
  name.length <= HOSTNAME_MAX ? name : `${name.slice(0, HOSTNAME_MAX - 7)}-${shortHash(name)}`;

/** Returns `STACK-APP-SLOT`, the name that Docker Compose gives a container. Slots count from 1 in each cluster. */
export const replicaName = ({ stack, app, cluster, replica }: Replica): string =>
  [stack, app, ...(cluster === 'default' ? [] : [cluster]), replica + 1].join('-').toLowerCase();

/** Returns `replicaName` as a valid DNS label. Java, for one, refuses a URL whose host has an underscore. */
export function defaultHostname(replica: Replica): string {
  const label = replica.app.replaceAll(/[_.]/g, '-');
  const app = label === replica.app ? label : `${label}-${shortHash(replica.app)}`;
  return fitHostname(replicaName({ ...replica, app }));
}

import type { ReplicationRequest } from '../schemas/images/registry-storage.ts';
import { DOCKER_HUB, isRepository, upstreamOf } from './image-reference.ts';

type Target = Pick<ReplicationRequest, 'url' | 'targetRepository'>;

/** Docker Hub's registry is not served at `docker.io`, the host in image names. */
export const HUB_URL = 'https://registry-1.docker.io';

/** Parses `HOST/REPOSITORY`, with an optional `http://` or `https://`. Returns undefined if it is invalid or has a tag. */
export function parseReplicationTarget(text: string): Target | undefined {
  const [, scheme, host = '', path = ''] = /^(https?:\/\/)?([A-Za-z0-9.:[\]-]+)\/([^:]+)$/.exec(text) ?? [];
  if (!isRepository(path)) return undefined;
  const known = upstreamOf(`${host}/${path}`);
  if (known?.host === DOCKER_HUB) return { url: HUB_URL, targetRepository: known.repository };
  // As in image names, `acme/web` names no registry.
  if (scheme === undefined && known === undefined) return undefined;
  return { url: `${scheme ?? 'https://'}${host}`, targetRepository: path };
}

/** Writes a target as `parseReplicationTarget` reads it. */
export const replicationTargetText = ({ url, targetRepository }: Target): string =>
  `${url === HUB_URL ? DOCKER_HUB : url.replace(/^https:\/\/(?=[^/]*[.:])/, '')}/${targetRepository}`;

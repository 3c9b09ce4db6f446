import { msg } from '../../../../../protocol/messages/message.ts';
import { DOCKER_RESOLVER_LABEL, namesDockerResolver } from '../../../../../protocol/traffic/docker-resolver.ts';
import { teamRecords } from '../../../../foundation/access/records.ts';
import { keysUnder } from '../../../../foundation/catalog/core/values-under.ts';
import { networkRecords } from '../../../../traffic/network/records.ts';
import { readChunks } from '../../../../workloads/apps/core/file-chunks.ts';
import { serverOf } from '../database-servers.ts';
import type { Subject, Trap } from './trap.ts';

const DATABASE_PORTS = [1433, 3306, 5432, 5984, 6379, 7687, 8123, 9042, 9200, 27017];

/** Lists the container ports that are published on all addresses. Port 80 of a Compose file is the default route. */
const openPortsOf = ({ spec, routes }: Subject): number[] => [
  ...(spec.ports ?? []).flatMap(({ address = '0.0.0.0', container }) => (address === '0.0.0.0' ? container : [])),
  ...routes.flatMap((route) => (['tcp', 'udp'].includes(route.protocol) || route.default ? route.targetPort : [])),
];

export const privatePortOpened: Trap = (app, old) => {
  const opened = openPortsOf(app).filter((port) => !openPortsOf(old).includes(port));
  const ports = [...new Set(opened)].filter((port) => old.spec.ports?.some(({ container }) => container === port));
  return ports.length > 0 && msg('traps.port-opened', { name: app.name, ports: ports.map(String) });
};

export const databasePublished: Trap = (app, old) => {
  const port = serverOf(app.spec) && openPortsOf(app).find((each) => DATABASE_PORTS.includes(each));
  if (port === undefined || privatePortOpened(app, old)) return undefined;
  return msg('traps.database-published', { name: app.name, port: String(port) });
};

const isIsolated = ({ spec, view }: Subject) =>
  spec.networkMode === 'none' || spec.networks?.every(({ name }) => view.get(networkRecords.key(name))?.internal);

export const isolationEnded: Trap = (app, old) =>
  isIsolated(old) && !isIsolated(app) && msg('traps.isolation-ended', { name: app.name });

function fileTextOf({ app, name, view }: Subject, sha256: string): string {
  const chunks = readChunks({ stack: app.stack, app: name, sha256 }, (key) => view.get(key)) ?? [];
  return chunks.map(({ value }) => atob(value.contentBase64)).join('');
}

function usesDockerResolver(app: Subject): boolean {
  const { labels = {}, env = {}, command = [], files = [] } = app.spec;
  return (
    DOCKER_RESOLVER_LABEL in labels ||
    [...Object.values(env), ...command].some(namesDockerResolver) ||
    files.some(({ sha256 }) => namesDockerResolver(fileTextOf(app, sha256)))
  );
}

/** In a mesh with teams, the queries for Docker's resolver go to Shoal's. */
export const dockerResolverUsed: Trap = (app) =>
  usesDockerResolver(app) &&
  keysUnder(app.view, teamRecords.prefix()).length === 0 &&
  msg('traps.docker-resolver', { name: app.name });

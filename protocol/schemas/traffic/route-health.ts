import Type from 'typebox';
import { detailOf } from '../foundation/message.ts';
import { Port } from './network.ts';

export const healthLimits = {
  /** The failing routes, and the skipped items, in one host record. */
  failingRoutes: 64,
  skippedItems: 16,
  detailLength: 512,
  listeningPorts: 256,
  /** How many of a container's ports a message names. */
  shownPorts: 12,
} as const;

/** The ports to which an app's routes will send TCP connections once the deploy of its stack has changed them. */
export const RoutedPorts = Type.Array(Port, { maxItems: 128 });

export const AwaitedPorts = Type.Array(Port, {
  maxItems: 128,
  description:
    "The ports that must accept connections before a new container is ready. Default: those of the app's HTTP routes.",
});

const Ports = Type.Array(Port, { maxItems: healthLimits.listeningPorts });

/** The TCP ports on which a container listens. `loopbackPorts` are those that only the container itself can reach. */
export const ListeningPorts = Type.Object({
  ports: Ports,
  loopbackPorts: Ports,
  /** Present if it has no port yet, and its health deadline has not passed. It may be migrating its data. */
  isStarting: Type.Optional(Type.Boolean()),
});
export type ListeningPorts = Type.Static<typeof ListeningPorts>;

const Finding = detailOf(healthLimits.detailLength);
const Id = Type.String({ maxLength: 253 });

/** What is wrong with one host's proxy. It is part of the host record, and absent while nothing is. */
export const ProxyReport = Type.Object({
  /** Why the proxy is out of date. */
  problem: Type.Optional(Finding),
  /** The routes that fail most requests on this host, each with the reason. */
  failing: Type.Optional(
    Type.Array(Type.Object({ id: Id, ...Finding.properties }), { maxItems: healthLimits.failingRoutes }),
  ),
  /** What the proxy could not load. `kind` is `route`, `endpoint` or `certificate`, and `id` names the route or certificate. */
  skipped: Type.Optional(
    Type.Array(Type.Object({ kind: Type.String({ maxLength: 32 }), id: Id, ...Finding.properties }), {
      maxItems: healthLimits.skippedItems,
    }),
  ),
});
export type ProxyReport = Type.Static<typeof ProxyReport>;

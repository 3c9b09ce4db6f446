import type { ContainerState } from '../schemas/foundation/host.ts';
import type { Version } from '../schemas/workloads/version.ts';

/** The name that selects a replica's main container in logs, shells and metrics. */
export const MAIN = 'main';
/** The name of the container that owns the network and the scratch volumes of a replica with extra containers. */
export const PAUSE = 'pause';

/** The spec fields that list a replica's extra containers, in the order in which they start. */
export const extraFields = ['initContainers', 'sidecars'] as const;

interface WithExtras<Extra> {
  readonly initContainers?: readonly Extra[];
  readonly sidecars?: readonly Extra[];
}

/** Lists the init containers and sidecars of a spec, in the order in which they start. */
export const extrasOf = <Extra>({ initContainers = [], sidecars = [] }: WithExtras<Extra>): readonly Extra[] => [
  ...initContainers,
  ...sidecars,
];

/** Like {@link extrasOf}, with the JSON pointer of each container in a request. */
export const extrasWithPointers = <Extra>(spec: WithExtras<Extra>) =>
  extraFields.flatMap((field) => (spec[field] ?? []).map((extra, at) => ({ extra, pointer: `/spec/${field}/${at}` })));

/** Transforms each init container and sidecar. Empty lists are omitted. */
export function mapExtras<From, To>(
  spec: WithExtras<From>,
  transform: (extra: From, pointer: string) => To,
): { initContainers?: To[]; sidecars?: To[] } {
  const lists = extraFields.flatMap((field) => {
    const extras = spec[field] ?? [];
    return extras.length === 0 ? [] : [[field, extras.map((extra, at) => transform(extra, `/spec/${field}/${at}`))]];
  });
  return Object.fromEntries(lists);
}

/** Collects a list field, such as `files`, from the main container and all extra containers. */
export const fromAllContainers = <Spec, Extra, Item>(
  spec: Spec & WithExtras<Extra>,
  select: (container: Spec | Extra) => readonly Item[] | undefined,
): Item[] => [spec, ...extrasOf<Extra>(spec)].flatMap((container) => select(container) ?? []);

/** Returns the digest to which the image of an extra container is pinned. Names such as `constructor` are safe. */
export const pinnedImageOf = ({ extraImages = {} }: Pick<Version, 'extraImages'>, name: string): string | undefined =>
  Object.hasOwn(extraImages, name) ? extraImages[name] : undefined;

/** Lists the images of all containers of a version, each with the digest to which it is pinned. */
export const imagesOf = (
  version: Pick<Version, 'resolvedImage' | 'extraImages'> & {
    readonly spec: { readonly image: string } & WithExtras<Record<'name' | 'image', string>>;
  },
) => [
  { image: version.spec.image, resolvedImage: version.resolvedImage },
  ...extrasOf(version.spec).map(({ name, image }) => ({ image, resolvedImage: pinnedImageOf(version, name) })),
];

/** Returns the Docker name of an extra container, given that of the main container. Docker accepts it in place of an id. */
export const extraName = (mainName: string, name: string): string => `${mainName}.${name}`;

/** Returns the name in the spec of an extra container, given its Docker name. Returns undefined for a main container. */
export const extraNameIn = (dockerName: string): string | undefined => /-\d+-\w{4}\.([a-z\d-]+)$/.exec(dockerName)?.[1];

/** Identifies one container of a replica, as the key of its log or its usage. */
export const containerKey = (containerId: string, extra: string | undefined): string =>
  extra === undefined ? containerId : extraName(containerId, extra);

/** Lists the names by which users can select the containers of a replica. */
export const containerNamesOf = ({ extras = [] }: Pick<ContainerState, 'extras'>): readonly string[] => [
  MAIN,
  ...extras.map(({ name }) => name),
];

/**
 * Describes one container of a replica as if it were the main one, for code that reads logs, opens shells or samples usage.
 * Returns undefined if the replica has no container of that name.
 */
export function selectContainer<State extends ContainerState>(replica: State, name = MAIN): State | undefined {
  if (name === MAIN) return replica;
  const extra = replica.extras?.find((each) => each.name === name);
  if (extra === undefined) return undefined;
  const { phase, restarts = 0 } = extra;
  const dockerName = extraName(replica.name, name);
  // Extra containers are created before the main one, and removed with it.
  const engine = replica.engineId === undefined ? {} : { engineId: dockerName };
  return { ...replica, ...engine, name: dockerName, phase: phase === 'waiting' ? 'starting' : phase, restarts };
}

import type { Event } from '../../protocol/schemas/foundation/event.ts';

interface EventLink {
  readonly name: string;
  readonly path: readonly string[];
}

/** Returns links to the container, volume or build of an event. A removed container has no page, and so no link. */
export function eventLinks(
  {
    kind,
    stack,
    container = '',
    build,
    codedMessage,
  }: Pick<Event, 'kind' | 'stack' | 'container' | 'build' | 'codedMessage'>,
  containerNames: ReadonlyMap<string, string>,
): readonly EventLink[] {
  const { volume, number } = codedMessage?.params ?? {};
  const links: EventLink[] = [];
  const name = containerNames.get(container);
  if (name !== undefined) links.push({ name, path: ['containers', container] });
  if (typeof volume === 'string' && volume.includes('/') && kind !== 'volume.deleted')
    links.push({ name: volume, path: ['volumes', ...volume.split('/')] });
  if (stack !== undefined && build !== undefined)
    links.push({ name: typeof number === 'number' ? `#${number}` : build, path: ['builds', stack, build] });
  return links;
}

import { isRepository, parseImageReference } from '../../image-reference.ts';
import { msg } from '../../messages/message.ts';
import { compact } from './compact.ts';
import type { Context } from './context.ts';
import type { Field } from './field.ts';
import { hashedName } from './names.ts';

/** An image that the client must build and push. */
export interface Build {
  readonly service: string;
  /** The mesh repository. It stands in the document until the client replaces it with a digest. */
  readonly image: string;
  /** An absolute path or a URL. */
  readonly context: string;
  readonly dockerfile?: string;
  readonly dockerfileInline?: string;
  readonly args: Readonly<Record<string, string>>;
  readonly target?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly network?: string;
  readonly platform?: string;
  readonly noCache?: boolean;
  readonly pull?: boolean;
  readonly extraHosts?: readonly string[];
  readonly cacheFrom?: readonly string[];
  readonly shmSizeBytes?: number;
}

const repositoryOf = ({ stack }: Context, { key }: Field): string =>
  isRepository(`${stack}/${key}`) ? `${stack}/${key}` : `${stack}/${hashedName(key)}`;

/** Returns the image of a service. It may be one that another service builds under the same name. */
export function mapImage(context: Context, service: Field): string {
  const image = service.get('image');
  const nameOf = (each: Field) =>
    (each.get('image').text() || `${context.project.name}-${each.key}`).replace(/:latest$/, '');
  const builder = [service, ...context.services].find(
    (each) => each.get('build').isSet && nameOf(each) === nameOf(service),
  );
  if (builder !== undefined) return repositoryOf(context, builder);
  const name = image.text() ?? '';
  if (parseImageReference(name) === undefined) image.error(msg('mapping.invalid-image', { image: name }));
  return name;
}

const PATTERNS_MAX = 64;

/** Returns the variables of a service that match a name, or a prefix with `*`. */
function selectVariables(service: Field, field: Field): Record<string, string> {
  const patterns = field.texts();
  if (patterns.length > PATTERNS_MAX || !patterns.every((pattern) => /^\w+\*?$/.test(pattern))) {
    field.error(msg('detect.invalid-patterns', { max: PATTERNS_MAX }));
    return {};
  }
  const isSelected = (name: string) =>
    patterns.some((pattern) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern));
  return Object.fromEntries(Object.entries(service.get('environment').record()).filter(([name]) => isSelected(name)));
}

/** Returns how to build the image of a service, if it has `build`. */
export function mapBuild(context: Context, service: Field): Build | undefined {
  const build = service.get('build');
  const patterns = service.get('x-shoal', 'buildVariables');
  if (!build.isSet && patterns.isSet) patterns.ignore(msg('detect.no-build'));
  if (!build.isSet) return undefined;
  const [platform = service.get('platform'), second] = build.get('platforms').items();
  second?.refuse(msg('mapping.why-build'));
  return {
    service: service.key,
    image: repositoryOf(context, service),
    context: build.get('context').text() ?? context.project.directory,
    args: { ...(patterns.isSet && selectVariables(service, patterns)), ...build.get('args').record() },
    ...compact({
      dockerfile: build.get('dockerfile').text(),
      dockerfileInline: build.get('dockerfile_inline').text(),
      target: build.get('target').text(),
      labels: build.get('labels').record(),
      network: build.get('network').text(),
      platform: platform.text(),
      noCache: build.get('no_cache').flag(),
      pull: build.get('pull').flag(),
      extraHosts: build
        .get('extra_hosts')
        .texts()
        .map((entry) => entry.replace('=', ':')),
      cacheFrom: build.get('cache_from').texts(),
      shmSizeBytes: build.get('shm_size').bytes(),
    }),
  };
}

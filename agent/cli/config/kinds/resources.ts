import { actionOf } from '../../../../protocol/actions.ts';
import { ResourceClient, routeOf } from '../../../../protocol/resources/client.ts';
import { defaultsOf } from '../../../../protocol/resources/fields.ts';
import type { ResourceKind } from '../../../../protocol/resources/resource.ts';
import { hasDefaults, idProperties, pluralOf } from '../../../../protocol/resources/resource.ts';
import { resourceKinds } from '../../../../protocol/schemas/resource-kinds.ts';
import { type Kind, storedOf, type TextRule, type Values } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { isSameSetting } from '../values.ts';

const clientOf = ({ api }: Mesh) =>
  new ResourceClient((route, request) =>
    api.callUntyped(route, { ...request, isTransfer: request.body !== undefined }),
  );

const camelCase = (name: string): string => name.replace(/-(.)/g, (_, first) => first.toUpperCase());

/** Handles a declared resource: a setting, the items of the mesh admins or, with `isOfTeams`, those of teams. */
function kindOf(resource: ResourceKind, isOfTeams: boolean): Kind {
  const { name, noun, collection, deletion } = resource;
  const fields = Object.entries(resource.fields);
  const plain = fields.filter(([, { isSecret }]) => !isSecret);
  const texts = fields.flatMap(([key, { isSecret, isMultiline }]): [string, TextRule][] =>
    isSecret ? [[key, { level: 'secret', ...(!isMultiline && { form: 'line' }) }]] : [],
  );
  const section = collection ? `${camelCase(pluralOf(name))}/*` : `settings/${camelCase(name)}`;
  const idOf = (names: readonly string[]) => ({ name: names.at(-1), team: isOfTeams ? names[0] : undefined });
  const defaults = defaultsOf(resource.fields);
  // Null lets the API infer a value, or use the default. An omitted secret is kept.
  const changeOf = (values: Values, written: Values) => ({
    ...values,
    ...Object.fromEntries(plain.map(([key]) => [key, written[key] ?? null])),
  });
  return {
    noun,
    deletion,
    path: isOfTeams ? `teams/*/${section}` : section,
    name: idProperties(resource).name,
    schema: resource.change,
    resets: Object.fromEntries(plain.map(([key, field]) => [key, field.default ?? null])),
    // `infer` could choose another value for an omitted field.
    exportsResets: true,
    texts: Object.fromEntries(texts),
    needs: actionOf(resource, 'put'),
    routes: [routeOf(resource, 'put'), routeOf(resource, 'delete')],
    async read(mesh) {
      const items = (await clientOf(mesh).list(resource)).filter(({ team }) => (team !== undefined) === isOfTeams);
      return items.map((item) => {
        const isDefault = item.secrets.length === 0 && plain.every(([key]) => isSameSetting(item[key], defaults[key]));
        return {
          names: [item.team ?? [], item.name ?? []].flat(),
          values: { ...item, ...storedOf(item.secrets) },
          only: hasDefaults(resource) && isDefault ? [] : undefined,
        };
      });
    },
    async review({ names, values, written }, mesh) {
      const { isNew, changed } = await clientOf(mesh).put(resource, idOf(names), changeOf(values, written), true);
      return isNew && !hasDefaults(resource) ? {} : { changed };
    },
    put: ({ names, values, written }, mesh) => clientOf(mesh).put(resource, idOf(names), changeOf(values, written)),
    remove: ({ names }, mesh) => clientOf(mesh).delete(resource, idOf(names)),
  };
}

/** These settings name items of collections, or need the domain that a DNS zone can set. */
const AFTER_COLLECTIONS = ['console', 'backup-schedule'];
/** These can end the caller's own session. */
const AT_THE_END = ['oidc', 'sign-in-policy'];

/** Other settings come first, because items use them, as an e-mail channel uses the SMTP server. */
const rankOf = ({ name, collection }: ResourceKind): number =>
  AFTER_COLLECTIONS.includes(name) ? 2 : collection ? 1 : 0;

const kindsOf = (isAtTheEnd: boolean): Kind[] =>
  resourceKinds
    .filter(({ name }) => AT_THE_END.includes(name) === isAtTheEnd)
    .sort((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1))
    .flatMap((each) => (each.collection?.max.team ? [kindOf(each, false), kindOf(each, true)] : kindOf(each, false)));

/** The declared resources, in the order in which they are applied. */
export const declaredKinds = { beforeStacks: kindsOf(false), atTheEnd: kindsOf(true) };

import Type from 'typebox';
import { actionOf } from '../../../../protocol/foundation/actions.ts';
import { ResourceClient, routeOf } from '../../../../protocol/resources/client.ts';
import type { Field } from '../../../../protocol/resources/fields.ts';
import { defaultsOf } from '../../../../protocol/resources/fields.ts';
import { notationOf } from '../../../../protocol/resources/notation.ts';
import type { ResourceId, ResourceKind } from '../../../../protocol/resources/resource.ts';
import { hasDefaults, idProperties, pluralOf } from '../../../../protocol/resources/resource.ts';
import { orNull } from '../../../../protocol/schemas/foundation/request.ts';
import { resourceKinds } from '../../../../protocol/schemas/resource-kinds.ts';
import { dnsZones } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { ingress } from '../../../../protocol/schemas/traffic/ingress.ts';
import { parseMapFile } from '../../resources/field-flags.ts';
import type { Update } from '../kind.ts';
import { type Kind, storedOf, type TextRule, type Values } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { isSameSetting } from '../values.ts';

const clientOf = ({ api }: Mesh) =>
  new ResourceClient((route, request) =>
    api.callUntyped(route, { ...request, isTransfer: request.body !== undefined }),
  );

const camelCase = (name: string): string => name.replace(/-(.)/g, (_, first) => first.toUpperCase());

/** In the files, such a field is one reference to a text in the format of an environment file. */
const isSecretMap = (key: string, field: Field): boolean => field.isSecret && notationOf(key, field).type === 'map';

/** Creates or changes an item. A new DNS zone must not become the ingress domain, or the next run would remove that domain. */
async function putItem(client: ResourceClient, resource: ResourceKind, id: ResourceId, change: Values) {
  if (resource.name === dnsZones.name) {
    const { isNew, provider } = await client.put(resource, id, change, true);
    if (isNew && provider === 'mesh') await client.put(resource, id, { ...change, keepDomain: true });
  }
  return client.put(resource, id, change);
}

/** Lists the names that a new ingress domain gives to the routes that have none of their own. */
async function automaticNameNotes({ change: { domain } }: Update, mesh: Mesh): Promise<string[]> {
  if (typeof domain !== 'string') return [];
  const routes = await mesh.list('listRoutes');
  return routes.flatMap(({ subdomain }) => (subdomain ? `it serves ${subdomain}.${domain}` : []));
}

/** Handles a declared resource: a setting, the items of the mesh admins or, with `isOfTeams`, those of teams. */
function kindOf(resource: ResourceKind, isOfTeams: boolean): Kind {
  const { name, noun, collection, deletion } = resource;
  const fields = Object.entries(resource.fields);
  const plain = fields.filter(([, { isSecret }]) => !isSecret);
  const maps = fields.flatMap(([key, field]) => (isSecretMap(key, field) ? key : []));
  const texts = fields.flatMap(([key, { isSecret, isPrivate, isMultiline }]): [string, TextRule][] =>
    isSecret || isPrivate
      ? [[key, { level: isSecret ? 'secret' : 'variable', ...(!isMultiline && { form: 'line' }) }]]
      : [],
  );
  const mapTexts = maps.map((key) => [key, Type.Optional(orNull(Type.String()))]);
  const section = collection ? `${camelCase(pluralOf(name))}/*` : `settings/${camelCase(name)}`;
  const idOf = (names: readonly string[]) => ({ name: names.at(-1), team: isOfTeams ? names[0] : undefined });
  const defaults = defaultsOf(resource.fields);
  // Null lets the API infer a value, or use the default. A secret whose reference is not set is left out, and so is kept.
  const changeOf = ({ values, written }: Update) => ({
    ...values,
    ...Object.fromEntries(plain.map(([key]) => [key, written[key] ?? null])),
    ...Object.fromEntries(maps.flatMap((key) => (values[key] ? [[key, parseMapFile(key, String(values[key]))]] : []))),
  });
  return {
    noun,
    deletion,
    path: isOfTeams ? `teams/*/${section}` : section,
    name: idProperties(resource).name,
    schema: Type.Object({ ...Object(resource.change).properties, ...Object.fromEntries(mapTexts) }),
    resets: Object.fromEntries(fields.map(([key, field]) => [key, field.default ?? null])),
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
          only: item.isDeleting || (hasDefaults(resource) && isDefault) ? [] : undefined,
          omissions: item.isDeleting ? ['all of it, because it is being removed'] : [],
        };
      });
    },
    async review(update, mesh) {
      const { isNew, changed } = await clientOf(mesh).put(resource, idOf(update.names), changeOf(update), true);
      if (isNew && !hasDefaults(resource)) return {};
      return { changed, notes: name === ingress.name ? await automaticNameNotes(update, mesh) : [] };
    },
    // Removing a setting that always exists restores its defaults.
    lossOf: async ({ before, after = hasDefaults(resource) ? defaults : undefined }) =>
      after && resource.lossOf?.(before, after),
    put: (update, mesh) => putItem(clientOf(mesh), resource, idOf(update.names), changeOf(update)),
    remove: ({ names }, mesh) => clientOf(mesh).delete(resource, idOf(names)),
  };
}

/** These settings get their certificate through a DNS zone. */
const AFTER_COLLECTIONS = ['console'];
/** These can end the caller's own session. */
const AT_THE_END = ['oidc', 'sign-in-policy'];

/** Other settings come first, because items use them, as an e-mail channel uses the SMTP server. */
function rankOf({ name, collection }: ResourceKind): number {
  if (AFTER_COLLECTIONS.includes(name)) return 2;
  return collection ? 1 : 0;
}

const kindsOf = (isAtTheEnd: boolean): Kind[] =>
  resourceKinds
    .filter(({ name }) => AT_THE_END.includes(name) === isAtTheEnd)
    .sort((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1))
    .flatMap((each) => (each.collection?.max.team ? [kindOf(each, false), kindOf(each, true)] : kindOf(each, false)));

/** The declared resources, in the order in which they are applied. */
export const declaredKinds = { beforeStacks: kindsOf(false), atTheEnd: kindsOf(true) };

import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Draft } from '../../../stacks/deploys/core/draft.ts';
import { withoutHostAccess } from '../../../stacks/deploys/core/fork-document.ts';
import type { Recreation } from '../../../stacks/deploys/core/plan-apps.ts';
import { type DraftedApp, draftApp } from '../../../stacks/deploys/core/plan-apps.ts';
import { avoidWorkers } from '../../../stacks/deploys/core/preview-document.ts';
import { isPreviewNetwork, previewNetworkOf } from '../../../stacks/deploys/core/preview-names.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { fullNameOf, passwordSecretOf } from '../../databases/core/databases.ts';
import { isolated, withData } from '../../databases/core/specs.ts';
import type { CopiedLink } from './links.ts';

/** The catalog that has the source, and what must be decrypted or assembled from it. */
export interface DatabaseReader {
  readonly records: CatalogView;
  /** Returns the password of a database, encrypted as that of its copy. */
  passwordFor(source: DatabaseRecord, secret: string): string;
  /** The deploy that fits the data of each database, by its full name. */
  readonly servers: ReadonlyMap<string, Recreation>;
  /** The networks of the source's files, if the fork gets its apps. */
  readonly networks: NonNullable<StackDocument['networks']>;
  filterEnv(env: Readonly<Record<string, string>>): Record<string, string>;
}

/** Returns the spec of a database's copy: the server and its settings, without the networks, other secrets and other data of its source. */
function specOf(
  reader: DatabaseReader,
  source: DatabaseRecord,
  copy: DatabaseRecord,
  stored: VersionSpec,
): VersionSpec {
  const { networkMode: _, secrets = [], env = {}, ...server } = isolated(withoutHostAccess(stored), source.volume);
  const spec = {
    ...server,
    env: reader.filterEnv(env),
    volumes: [],
    secrets: secrets.flatMap((secret) =>
      secret.name === source.passwordSecret ? { ...secret, name: copy.passwordSecret } : [],
    ),
  };
  return withData(spec, copy, { ...copy, image: stored.image });
}

/** An adopted database has the clients and aliases of its Compose networks, so its copy joins those that the fork gets in their place. */
function attachmentsOf(reader: DatabaseReader, source: DatabaseRecord, stack: string, { networks = [] }: VersionSpec) {
  const prefixes = [source.stack, stackIdOf(reader.records, source.stack)];
  return networks.flatMap(({ name, aliases = [] }) => {
    const declared = reader.networks.find((each) => each.name === name);
    if (declared === undefined && name !== 'default') return [];
    const prefix = prefixes.find((each) => isPreviewNetwork(each, name));
    const own = prefix ? stack + name.slice(prefix.length) : previewNetworkOf(stack, name);
    return { name: own, aliases, internal: declared?.internal };
  });
}

/** Gives a fork a database for each one of its source, and the same links. Errors are reported to the draft. */
export function draftDatabases(
  draft: Draft,
  pairs: readonly Pick<CopiedLink, 'database' | 'source'>[],
  links: readonly CopiedLink[],
  reader: DatabaseReader,
) {
  const objects: Command[] = [];
  const starts: Command[] = [];
  /** By the full name of the source's volume. */
  const copies = new Map<string, { readonly volume: string; readonly drafted: DraftedApp }>();
  for (const {
    database: { stack, name },
    source: id,
  } of new Map(pairs.map((pair) => [pair.database.name, pair])).values()) {
    const source = readDatabase(reader.records, id.stack, id.name);
    const deployed = reader.servers.get(fullNameOf(id));
    if (source === undefined || deployed === undefined) {
      draft.report('error', msg('links.database-removed', { database: fullNameOf(id) }));
      continue;
    }
    const { spec: saved, cluster, resolvedImage, platforms } = deployed;
    const encryptedPassword = reader.passwordFor(source, passwordSecretOf(name));
    const isAdopted = name === source.name ? source.isAdopted : undefined;
    const create: Command = {
      kind: 'database.create',
      stack,
      database: name,
      engine: source.engine,
      image: saved.image,
      databaseName: source.databaseName,
      ...withoutUndefined({ user: source.user, pgdata: source.pgdata, isAdopted }),
      encryptedPassword,
    };
    const copy = draft.apply(create) && readDatabase(draft.view, stack, name);
    if (copy === undefined) continue;
    const attachments = isAdopted ? attachmentsOf(reader, source, stack, saved) : [];
    for (const { name: network, internal } of attachments) {
      const command: Command = { kind: 'network.create', network, ...withoutUndefined({ internal }) };
      const exists = network === 'default' || draft.view.get(networkRecords.key(network)) !== undefined;
      if (!exists && draft.apply(command)) objects.push(command);
    }
    const networks = attachments.length > 0 && { networks: attachments.map(({ internal: _, ...each }) => each) };
    const spec = avoidWorkers(draft.view, stack, { ...specOf(reader, source, copy, saved), ...networks }, cluster);
    const images = withoutUndefined({ resolvedImage, platforms });
    const drafted = draftApp(draft, stack, { name, spec, images, cluster });
    if (drafted === undefined) continue;
    objects.push(create);
    starts.push({ ...drafted.deploy, spec });
    copies.set(`${source.stack}/${source.volume}`, { volume: copy.volume, drafted });
  }
  const made = links
    .filter(({ database }) => readDatabase(draft.view, database.stack, database.name))
    .map(({ source: _, ...link }): Command => ({ kind: 'database.link', ...link }))
    .filter((command) => draft.apply(command));
  return { objects, commands: [...starts, ...made], copies };
}

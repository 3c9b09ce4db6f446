import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { withoutUndefined } from '../../../../protocol/setting-reader.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Draft } from '../../../stacks/deploys/core/draft.ts';
import { withoutHostAccess } from '../../../stacks/deploys/core/fork-document.ts';
import type { Recreation } from '../../../stacks/deploys/core/plan-apps.ts';
import { type DraftedApp, draftApp } from '../../../stacks/deploys/core/plan-apps.ts';
import { avoidWorkers } from '../../../stacks/deploys/core/preview-document.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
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

/** Gives a fork a database for each one of its source, and the same links. Errors are reported to the draft. */
export function draftDatabases(
  draft: Draft,
  pairs: readonly Pick<CopiedLink, 'database' | 'source'>[],
  links: readonly CopiedLink[],
  reader: DatabaseReader,
) {
  const [objects, starts]: [Command[], Command[]] = [[], []];
  /** By the full name of the source's volume. */
  const copies = new Map<string, { readonly volume: string; readonly drafted: DraftedApp }>();
  for (const {
    database: { stack, name },
    source: id,
  } of new Map(pairs.map((pair) => [pair.database.name, pair])).values()) {
    const [source, deployed] = [readDatabase(reader.records, id.stack, id.name), reader.servers.get(fullNameOf(id))];
    if (source === undefined || deployed === undefined) {
      draft.report('error', msg('links.database-removed', { database: fullNameOf(id) }));
      continue;
    }
    const { spec: saved, cluster, resolvedImage, platforms } = deployed;
    const encryptedPassword = reader.passwordFor(source, passwordSecretOf(name));
    const create: Command = {
      kind: 'database.create',
      stack,
      database: name,
      engine: source.engine,
      image: saved.image,
      databaseName: source.databaseName,
      encryptedPassword,
    };
    const copy = draft.apply(create) && readDatabase(draft.view, stack, name);
    if (copy === undefined) continue;
    const spec = avoidWorkers(draft.view, stack, specOf(reader, source, copy, saved), cluster);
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

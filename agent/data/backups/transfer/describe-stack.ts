import { Clean } from 'typebox/value';
import type { BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { projectOfStack } from '../../../foundation/catalog/core/stack-id.ts';
import { valuesUnder } from '../../../foundation/catalog/core/values-under.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { blobsOf } from '../../../images/registry/core/sizes.ts';
import { manifestRecords, tagRecords } from '../../../images/registry/records.ts';
import { declaredDocumentOf } from '../../../stacks/deploys/core/change-set.ts';
import { inventoryOf } from '../../../stacks/deploys/core/inventory.ts';
import { currentSecret } from '../../../stacks/deploys/core/plan-objects.ts';
import { stackDataOf } from '../../../stacks/deploys/core/stack-data.ts';
import { sourceOf } from '../../../stacks/deploys/source/stored-source.ts';
import { latestChanges } from '../../../stacks/deploys/stored-changes.ts';
import { readVolume } from '../../../storage/volumes/core/copies.ts';
import { listDatabases, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { linksOf } from '../../../traffic/network/core/database-links.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords, fileRecords } from '../../../workloads/apps/records.ts';
import { secretRecords } from '../../../workloads/secrets/records.ts';
import { omittedOf } from '../core/omitted.ts';
import type { SavedDefinition } from '../definition.ts';
import { PortableStack } from './core/portable-stack.ts';
import type { TransferDeps } from './deps.ts';

/** Describes the backup of a stack for any mesh. Of another stack, it has only the databases whose data is in the backup. */
export function describeStack(
  deps: TransferDeps,
  record: BackupRecord,
  view: SavedDefinition | undefined,
): PortableStack {
  const described = {
    ...record,
    project: projectOfStack(view ?? deps.records, record.stack),
    images: view ? imagesIn(view.saved, record) : [],
    omitted: record.omitted ?? (view && omittedOf(view.saved, record.stack)),
    definition: view && definitionIn(deps, view, record),
  };
  return Clean(PortableStack, JSON.parse(JSON.stringify(described))) as PortableStack;
}

function imagesIn(saved: CatalogView, { images }: BackupRecord) {
  return images.flatMap(({ repository, digest }) => {
    const children = saved.get(manifestRecords.key(repository, digest))?.manifests ?? [];
    const tags = [...valuesUnder(saved, tagRecords.prefix(repository))].filter(
      (each) => each.repository === repository,
    );
    return [...children, { digest }]
      .flatMap((each) => saved.get(manifestRecords.key(repository, each.digest)) ?? [])
      .map((manifest) => ({
        ...manifest,
        // The stack's files name the image by a tag, which its next deploy looks up.
        tag: tags.find((each) => each.digest === manifest.digest)?.tag,
        blobs: blobsOf(manifest).map((blob) => blob.digest),
      }));
  });
}

function definitionIn({ cipher, secretValues }: TransferDeps, view: CatalogView, { stack, volumes }: BackupRecord) {
  const linked = volumes.flatMap(
    (each) => (each.stack !== stack && each.database && readDatabase(view, each.stack, each.database.name)) || [],
  );
  const databases = [...listDatabases(view, stack), ...linked];
  const apps = [
    ...valuesUnder(view, appRecords.prefix(stack)),
    ...linked.flatMap((each) => readApp(view, each.stack, each.name) ?? []),
  ];
  const versions = apps.flatMap((app) =>
    [...new Set(app.deployments.map(({ version }) => version))].flatMap((each) => readVersion(view, app, each) ?? []),
  );
  const secrets = [
    ...valuesUnder(view, secretRecords.prefix(stack)),
    ...linked.map((each) => ({ stack: each.stack, name: each.passwordSecret })),
    ...versions.flatMap((each) =>
      fromAllContainers(each.spec, (container) => container.secrets).map(({ name }) => ({ stack: each.stack, name })),
    ),
  ];
  const changes = latestChanges({ cipher, records: view }, stack);
  return {
    settings: readStack(view, stack) ?? {},
    deploy: changes && {
      document: declaredDocumentOf(changes),
      source: sourceOf(changes),
      inventory: inventoryOf(view, stack),
    },
    apps,
    versions,
    files: apps.flatMap((app) => [...valuesUnder(view, fileRecords.prefix(app.stack, app.name))]),
    routes: liveRoutes(view, stack),
    links: linksOf(view, stack).filter(({ database }) =>
      databases.some((each) => each.stack === database.stack && each.name === database.name),
    ),
    databases,
    volumes: [
      ...valuesUnder(view, volumeRecords.prefix(stack)),
      ...linked.flatMap((each) => readVolume(view, each.stack, each.volume) ?? []),
    ].filter((volume) => !isRemote(volume)),
    filled: stackDataOf(view, stack).volumes.map(({ volume }) => volume.name),
    secrets: [...new Map(secrets.map((each) => [`${each.stack}/${each.name}`, each])).values()].flatMap((each) => {
      const encrypted = currentSecret(view, each.stack, each.name);
      if (encrypted === undefined) return [];
      return { name: each.name, valueBase64: secretValues.decrypt({ ...each, encrypted }).toString('base64') };
    }),
  };
}

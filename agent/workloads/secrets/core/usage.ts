import { type FieldError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { SecretRecord } from '../../../../protocol/schemas/workloads/secret.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { extrasWithPointers } from '../../../../protocol/workloads/extra-containers.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { modeOf } from '../../apps/core/modes.ts';
import { readVersion } from '../../apps/core/versions.ts';
import { appRecords, runRecords } from '../../apps/records.ts';
import { secretRecords } from '../records.ts';

/** The most apps or secrets that a message names. */
export const NAMES_LISTED_MAX = 5;

type WithSecrets = Pick<VersionSpec, 'secrets'>;
type SpecWithSecrets = WithSecrets & Pick<VersionSpec, 'sidecars' | 'initContainers'>;

/** Returns a secret unless it is missing or deleted. */
export function liveSecret(view: CatalogView, stack: string, name: string): SecretRecord | undefined {
  const secret = view.get(secretRecords.key(stack, name));
  return secret?.deletedAt === undefined ? secret : undefined;
}

/** Lists the secrets of a stack that are not deleted. */
export const liveSecrets = (view: CatalogView, stack: string): readonly SecretRecord[] =>
  view.list(secretRecords.prefix(stack)).flatMap(({ value }) => (value.deletedAt === undefined ? value : []));

/** Lists the secrets that a spec refers to, each with the pointer of its field. */
const referencesOf = (spec: SpecWithSecrets) =>
  [{ extra: spec, pointer: '/spec' }, ...extrasWithPointers<WithSecrets>(spec)].flatMap(({ extra, pointer }) =>
    (extra.secrets ?? []).map(({ name, env }, index) => ({ name, env, pointer: `${pointer}/secrets/${index}/name` })),
  );

/** Returns the numbers of the versions from which an app may still start containers. */
function activeVersions(view: CatalogView, app: App): number[] {
  // A job's deployment only remembers its last version. Its containers come from its runs.
  const deployments = modeOf(app) === 'job' ? [] : app.deployments;
  const runs = view.list(runRecords.prefix(app.stack, app.name)).map(({ value }) => value);
  return [
    ...deployments.flatMap(({ version, rollout }) =>
      rollout === undefined ? version : [version, rollout.from.version],
    ),
    ...runs.filter(isActive).map(({ version }) => version),
  ];
}

/** Returns the names of the apps that use each secret of a stack, optionally counting only some uses. */
export function appsBySecret(
  view: CatalogView,
  stack: string,
  counts: (use: { env: string | undefined }) => boolean = () => true,
): ReadonlyMap<string, readonly string[]> {
  const apps = new Map<string, string[]>();
  for (const { value: app } of view.list(appRecords.prefix(stack))) {
    const references = activeVersions(view, app).flatMap((number) =>
      referencesOf(readVersion(view, app, number)?.spec ?? {}),
    );
    for (const name of new Set(references.filter(counts).map((reference) => reference.name)))
      apps.set(name, [...(apps.get(name) ?? []), app.name]);
  }
  return apps;
}

/** Checks that the secrets of a spec exist. @throws ShoalError invalid-request */
export function checkSecretsExist(view: CatalogView, stack: string, spec: SpecWithSecrets = {}): void {
  const fieldErrors = referencesOf(spec).flatMap(({ name, pointer }): FieldError[] =>
    liveSecret(view, stack, name) === undefined
      ? [{ pointer, detail: msg('secrets.field-unknown', { secret: `${stack}/${name}` }) }]
      : [],
  );
  if (fieldErrors.length === 0) return;
  const errors = fieldErrors.map(({ pointer, detail }) => msg('common.labelled', { label: pointer, text: detail }));
  throw new ShoalError('invalid-request', msg('apps.invalid-spec', { errors }), { fieldErrors });
}

/** Checks that a stack has no secrets, which a later stack of the same name would inherit. @throws ShoalError conflict */
export function checkHasNoSecrets(view: CatalogView, stack: string): void {
  const names = liveSecrets(view, stack).map(({ name }) => name);
  if (names.length === 0) return;
  const secrets = names.slice(0, NAMES_LISTED_MAX);
  throw new ShoalError('conflict', msg('secrets.stack-not-empty', { stack, count: names.length, secrets }));
}

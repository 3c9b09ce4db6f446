import type { Command } from '../../../../../protocol/schemas/commands.ts';
import type { StackDocument } from '../../../../../protocol/schemas/stacks/stack-document.ts';
import type { StoredFile } from '../../../../../protocol/schemas/workloads/file.ts';
import type { StoredSpec, Version, VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { extrasOf, mapExtras } from '../../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import type { PinnedApp } from '../change-set.ts';
import type { Draft } from '../draft.ts';
import { type DraftedApp, type FileReader, settingsOf } from '../plan-apps.ts';
import { declaredFields, ownRolloutFields } from './app-fields.ts';
import { quotaChanges, type Scope, secretFields, storedSpecOf } from './baselines.ts';
import { type Fields, fieldsOf, filterFields, isSame, mergeFields, parseValue } from './fields.ts';
import type { Drift } from './find-overrides.ts';
import { isRouteKey } from './route-fields.ts';
import { isSpecKey, specFields, specOf } from './spec-fields.ts';

type ExtraImages = Pick<Version, 'extraImages' | 'extraPlatforms'>;
type Input = Scope & { readonly readFile: FileReader };

/** Puts the contents back into a merged spec. A digest would not do for a new file, or for an app that is created again. */
function withContents(merged: StoredSpec, given: VersionSpec, stored: StoredSpec, read: (sha256: string) => string) {
  const fill = <T extends { readonly name?: string; readonly files?: StoredFile[] }>({ files, ...rest }: T) => {
    const find = (spec: VersionSpec, path: string) =>
      (rest.name === undefined ? spec : extrasOf(spec).find(({ name }) => name === rest.name))?.files?.find(
        (file) => file.path === path,
      );
    const filled = files?.map((file) => {
      const { sha256, ...where } = file;
      return (
        (isSame(find(stored, file.path), file) && find(given, file.path)) || { ...where, contentBase64: read(sha256) }
      );
    });
    return { ...rest, ...(filled && { files: filled }) };
  };
  return { ...fill(merged), ...mapExtras(merged, fill) };
}

/** Collects the digests of a spec's extra containers, each from its own origin. */
export function extraImagesOf(spec: VersionSpec, originOf: (name: string) => ExtraImages): ExtraImages {
  const lists = (['extraImages', 'extraPlatforms'] as const).flatMap((field) => {
    const entries = extrasOf(spec).flatMap(({ name }) =>
      Object.entries(originOf(name)[field] ?? {}).filter(([key]) => key === name),
    );
    return entries.length === 0 ? [] : [[field, Object.fromEntries(entries)]];
  });
  return Object.fromEntries(lists);
}

/** A sidecar that was added by hand keeps its digest. */
function imagesOf({ spec: given, images }: PinnedApp, spec: StoredSpec, live: Version): PinnedApp['images'] {
  const { extraImages: _digests, extraPlatforms: _platforms, ...main } = images;
  return {
    ...main,
    ...extraImagesOf(spec, (name) => (extrasOf(given).some((each) => each.name === name) ? images : live)),
  };
}

/** Returns the settings whose keys have a prefix such as `rollout.`. */
const settingsUnder = (prefix: string, fields: Fields): object =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([key, value]) =>
      key.startsWith(prefix) ? [[key.slice(prefix.length), parseValue(value)]] : [],
    ),
  );

/** Returns an app with its overrides, apart from those of its routes. Without any, it is the same object. */
export function mergeApp(view: CatalogView, input: Input, app: PinnedApp, drift: Drift | undefined): PinnedApp {
  const overrides = drift?.wanted.filter(({ path }) => !isRouteKey(path[0])) ?? [];
  if (drift?.live === undefined || overrides.length === 0) return app;
  const { declared } = drift.baseline;
  const { version } = drift.live;
  const stored = storedSpecOf(view, input, app);
  const next = declaredFields(app, stored);
  const merged = mergeFields(
    declared,
    next,
    overrides.filter(({ path }) => declared.mode === next.mode || isSpecKey(path[0])),
  );
  const { autoscale: _, alerts: _alerts, metrics: _metrics, sleepAfterMs: _sleep, ...rest } = app;
  const settings = filterFields(merged, (key) =>
    /^(cluster|replicas|autoscale|metrics|sleepAfterMs|schedule|timeZone)$/.test(key),
  );
  const rollout = { ...app.rollout, ...settingsUnder('rollout.', merged) };
  const alerts = settingsUnder('alerts.', merged);
  const result = {
    ...rest,
    ...(parseValue(settings) as object),
    ...(Object.keys(rollout).length > 0 && { rollout }),
    ...(Object.keys(alerts).length > 0 && { alerts }),
  };
  if (!overrides.some(({ path }) => isSpecKey(path[0]))) return result;
  const rebuilt = specOf(merged);
  // The same settings in another order would be a new version, and restart the app.
  const essenceOf = ({ description: _text, ...spec }: StoredSpec) => [
    mergeFields(specFields(spec), specFields(spec), quotaChanges(view, input.stack, spec)),
    spec.initContainers?.map(({ name }) => name),
  ];
  const spec = isSame(essenceOf(rebuilt), essenceOf(version.spec)) ? version.spec : rebuilt;
  return {
    ...result,
    spec: withContents(spec, app.spec, stored, (sha256) => input.readFile(app.name, sha256)),
    images: imagesOf(app, spec, version),
  };
}

/** Returns the secrets to set: all but those whose value was changed by hand and not in the source. */
export function secretsToSet(scope: Scope, { secrets = [] }: Pick<StackDocument, 'secrets'>, drift: Drift | undefined) {
  const next = secretFields(scope, secrets);
  const merged = mergeFields(drift?.baseline.declared ?? {}, next, drift?.wanted ?? []);
  return secrets.filter(({ name }) => merged[`secret.${name}`] === next[`secret.${name}`]);
}

/** Removes the overrides that `app.deploy` would leave in place: the app's own settings, and its further clusters. */
export function draftAppSettings(draft: Draft, { definition, change }: DraftedApp, drift: Drift | undefined) {
  if (drift?.live === undefined || change === 'recreate') return [];
  const { app } = drift.live;
  const target = { stack: app.stack, app: app.name };
  const put = (settings: object): Command => ({ kind: 'app.put', ...target, ...settings });
  const isReset = (key: string) => drift.overrides.some((each) => each.path[0] === key && !drift.wanted.includes(each));
  const merged = fieldsOf(definition.rollout ?? {}, 'rollout.');
  const lost = filterFields(ownRolloutFields(app, drift.baseline.declared), (key, value) => merged[key] !== value);
  const rollout = Object.fromEntries(Object.entries(app.rollout ?? {}).filter(([key]) => !(`rollout.${key}` in lost)));
  const steps: { command: Command; undo: Command }[] = [];
  if (Object.keys(lost).length > 0) steps.push({ command: put({ rollout }), undo: put({ rollout: app.rollout }) });
  if (isReset('overlap')) steps.push({ command: put({ overlap: 'skip' }), undo: put({ overlap: app.cron?.overlap }) });
  if (isReset('suspended')) steps.push({ command: put({ suspended: false }), undo: put({ suspended: true }) });
  for (const deployment of app.deployments) {
    const { cluster, version } = deployment;
    if (isReset(`clusters.${cluster}`) && cluster !== (definition.cluster ?? 'default'))
      steps.push({
        command: { kind: 'app.undeploy', ...target, cluster },
        undo: { ...settingsOf(app, deployment), version },
      });
  }
  return steps.filter(({ command }) => draft.apply(command, definition));
}

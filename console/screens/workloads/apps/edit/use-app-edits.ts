import { useMemo } from 'preact/hooks';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { useVersions } from '../../../../store/lists.ts';
import type { ResourceState } from '../../../../store/resource.ts';
import { route } from '../../../../store/router.ts';
import { detailText, language } from '../../../../text/text.ts';
import { describeSchemaError } from '../../deploy/describe-schema-error.ts';
import { type Form, formOf, type Request } from '../../deploy/draft.ts';
import { validate } from '../../deploy/validate.ts';
import { appChanges, pageOf } from './app-changes.ts';
import { type AppEdits, applyEdits, withChange } from './app-edits.ts';

/** Returns the number of the version that a cluster runs, or else of the latest one. */
export const versionIn = ({ deployments, latestVersion }: App, cluster: string): number =>
  deployments.find((each) => each.cluster === cluster)?.version ?? latestVersion;

function clusterOf({ deployments }: App): string {
  const runsIn = (name: string | null) => deployments.find(({ cluster }) => cluster === name);
  return (runsIn(route.value.query.get('cluster')) ?? runsIn('default') ?? deployments[0])?.cluster ?? 'default';
}

function editorOf(app: App, cluster: string, version: Version, saved: Partial<AppEdits>) {
  const replicas = app.deployments.find((each) => each.cluster === cluster)?.replicas ?? 1;
  const base: Request = {
    ...(app.mode === undefined ? { replicas } : { mode: app.mode }),
    ...(cluster !== 'default' && { cluster }),
    spec: version.spec,
  };
  const edits: AppEdits = { cluster, version: version.number, from: formOf(base), changed: {}, ...saved };
  const applied = applyEdits(base, edits.changed);
  const errors = validate(app.stack, app.name, applied.request, describeSchemaError, detailText);
  const onChange = (change: Partial<Form>): void => {
    const changed = withChange(base, appChanges.find(pageOf(app))?.edits.changed ?? {}, change);
    appChanges.set(pageOf(app), { edits: { ...edits, changed }, count: applyEdits(base, changed).count });
  };
  return { ...applied, app, version, base, edits, errors, wasSubmitted: true, onChange };
}

/** The deployed version of an app, with the user's edits. It has the props of the deploy form's sections. */
export type AppEditor = ReturnType<typeof editorOf>;

/** Returns the pending edits of an app, which all of its tabs share. The value is null if the app has no version. */
export function useAppEdits(app: App): ResourceState<AppEditor | null> {
  const { value: versions, problem } = useVersions({ stack: app.stack, app: app.name });
  const pending = appChanges.find(pageOf(app));
  const cluster = pending?.count ? pending.edits.cluster : clusterOf(app);
  const version =
    versions?.find(({ number }) => number === versionIn(app, cluster)) ??
    (app.deployments.length === 0 ? versions?.toSorted((a, b) => a.number - b.number).at(-1) : undefined);
  const editor = useMemo(
    () =>
      version &&
      editorOf(app, cluster, version, pending?.count ? pending.edits : { changed: pending?.edits.changed ?? {} }),
    [app, cluster, version, pending, language.value],
  );
  return { value: versions?.length === 0 ? null : editor, problem };
}

import type { Message } from '../../../../../protocol/messages/message.ts';
import type { StoredSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { secretPathOf } from '../../../../../protocol/workloads/secret-refs.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import type { LiveApp } from '../overrides/app-fields.ts';
import { storageOf, volumesWithData } from '../review/mount-risks.ts';

/** An app before or after a change, with the rest of its stack at that time. */
export interface Subject extends LiveApp {
  readonly name: string;
  readonly spec: StoredSpec;
  /** The most replicas that it may run. An app that is removed has none. */
  readonly replicas: number;
  /** The host names in its variables and its command. */
  readonly namedHosts: ReadonlySet<string>;
  /** The apps in its `depends_on`. */
  readonly dependsOn: readonly string[];
  readonly view: CatalogView;
  readonly hosts: readonly { readonly labels: Readonly<Record<string, string>> }[];
  /** Lists the apps of the stack that have replicas. Call it last, because it reads them all. */
  runningApps(): readonly Subject[];
  secretValueOf(name: string): string | undefined;
}

/** Checks one app for a mistake. For a new app, `old` is the app itself. A message never contains the value of a variable. */
export type Trap = (app: Subject, old: Subject) => Message | false | undefined;

/** Lists the volumes and data paths that an app mounts. */
export const lastingMountsOf = (app: Subject) => storageOf(app.view, app, {}).filter(({ source }) => source);

/** Lists the mounts that have data, and that the app keeps. */
export function keptMountsOf(app: Subject, old: Subject) {
  const withData = volumesWithData(old.view, old.app.stack);
  const kept = lastingMountsOf(app).map(({ source }) => source);
  return lastingMountsOf(old).filter(
    ({ source, volume }) => kept.includes(source) && (volume === undefined || withData.includes(volume)),
  );
}

/** Returns the matching variables with their values, which may come from a secret, or from the file that `NAME_FILE` names. */
export function settingsOf({ spec, secretValueOf }: Subject, pattern: RegExp): Map<string, string | undefined> {
  const { env = {}, secrets = [], files = [] } = spec;
  const contentOf = (path: string) => {
    const secret = secrets.find((each) => secretPathOf(each) === path);
    return secret ? secretValueOf(secret.name)?.trimEnd() : files.find((file) => file.path === path)?.sha256;
  };
  const settings = new Map<string, string | undefined>();
  for (const [variable, value] of Object.entries(env)) {
    const name = variable.replace(/_FILE$/, '');
    if (pattern.test(name)) settings.set(name, name === variable ? value : contentOf(value));
  }
  for (const secret of secrets)
    if (secret.env && pattern.test(secret.env)) settings.set(secret.env, secretValueOf(secret.name));
  return settings;
}

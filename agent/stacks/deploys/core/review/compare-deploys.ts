import type { StackSource } from '../../../../../protocol/compose/source/stack-source.ts';
import type { FieldChange, FileChange } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import { HIDDEN } from '../../../../foundation/access/core/hide-config.ts';
import type { Baseline, PinnedApp } from '../change-set.ts';
import { union } from '../inventory.ts';
import { STACK } from '../overrides/baselines.ts';
import { changesBetween } from '../overrides/fields.ts';
import { describeChange, visibleChanges } from './describe-changes.ts';
import type { Mask } from './mask.ts';

/** What a deploy's source says, without the overrides of that time. */
export interface DeclaredStack {
  readonly apps: readonly PinnedApp[];
  readonly baselines: readonly Baseline[];
  /** Absent if no source was stored. */
  readonly source?: StackSource | undefined;
}

const declaredIn = ({ baselines }: DeclaredStack, name: string) =>
  baselines.find((each) => each.name === name)?.declared ?? {};

function appIn(deploy: DeclaredStack, name: string) {
  const app = deploy.apps.find((each) => each.name === name);
  return app && { fields: declaredIn(deploy, name), version: { spec: app.spec, ...app.images } };
}

/** Lists the differences in apps, secrets and variables. The values of the last two are never included. */
export function compareDeploys(from: DeclaredStack, to: DeclaredStack, mask: Mask): FieldChange[] {
  const names = union(...[from, to].map(({ apps }) => apps.map(({ name }) => name))).sort();
  const ofApps = names.flatMap((app): FieldChange[] => {
    const a = appIn(from, app);
    const b = appIn(to, app);
    if (a && b) return visibleChanges(a, b).map((change) => describeChange(app, change, mask));
    return [{ app, field: 'app', [a ? 'from' : 'to']: (a ?? b)?.version.spec.image }];
  });
  const secrets = changesBetween(declaredIn(from, STACK), declaredIn(to, STACK));
  const [a, b] = [from, to].map(({ source }) =>
    Object.fromEntries(
      source?.variables.flatMap(({ name, value }) => (value === undefined ? [] : [[`variable.${name}`, value]])) ?? [],
    ),
  );
  const variables = changesBetween(a, b).map((change) => ({
    field: change.path.join(),
    ...(change.from !== undefined && { from: HIDDEN }),
    ...(change.to !== undefined && { to: HIDDEN }),
  }));
  return [...ofApps, ...secrets.map((change) => describeChange(STACK, change, mask)), ...variables];
}

/** Lists the files that differ. A file has no content if it, or a copy of it, holds values or a secret in any of the sources. */
export function compareFiles(from: StackSource, to: StackSource, current: StackSource): FileChange[] {
  const hidden = [from, to, current].flatMap(({ files }) => files.filter(({ holds }) => holds));
  const [a, b] = [from, to].map(({ files }) =>
    Object.fromEntries(
      files.flatMap(({ kind, path, contentBase64 = '' }) => (kind === 'file' ? [[`/${path}`, contentBase64]] : [])),
    ),
  );
  return changesBetween(a, b).map(({ path: [key = ''], from: before, to: after }) => {
    const path = key.slice(1);
    const isHidden = hidden.some(
      ({ path: other, contentBase64 }) => other === path || (contentBase64 && [before, after].includes(contentBase64)),
    );
    return {
      path,
      change: fileChangeOf(before, after),
      ...(!isHidden && { fromBase64: String(before ?? ''), toBase64: String(after ?? '') }),
    };
  });
}

function fileChangeOf(before: unknown, after: unknown): FileChange['change'] {
  if (before === undefined) return 'added';
  return after === undefined ? 'removed' : 'changed';
}

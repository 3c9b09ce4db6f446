import type { FieldChange } from '../../../../../protocol/schemas/stacks/stack-review.ts';
import { projectOfStack } from '../../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { inventoryOf, union } from '../inventory.ts';
import { readLiveApp } from '../overrides/app-fields.ts';
import { STACK } from '../overrides/baselines.ts';
import { changesBetween, type Fields, filterFields } from '../overrides/fields.ts';
import { liveSecretFields } from '../overrides/find-overrides.ts';
import { isRouteKey } from '../overrides/route-fields.ts';
import { describeChange, visibleChanges } from './describe-changes.ts';
import { joinMasks } from './mask.ts';
import type { ReviewInput } from './review-plan.ts';

const baselineIn = ({ history }: ReviewInput, name: string) => history.baselines.find((each) => each.name === name);

/** Removes what differs only because of the stack's name: keyed digests, and the prefix of its networks and aliases. */
function comparable(fields: Fields, stack: string): Fields {
  const entries = Object.entries(
    filterFields(fields, (key) => !/^labels\.stack\.shoal\.(secrets|dependencies)$/.test(key)),
  );
  return Object.fromEntries(
    entries.map(([key, value]) =>
      key.startsWith('networks.')
        ? [
            key.replace(`.${stack}--`, '.'),
            String(value).replace(`"name":"${stack}--`, '"name":"').replaceAll(`"${stack}_`, '"STACK_'),
          ]
        : [key, value],
    ),
  );
}

function appIn(view: CatalogView, stack: ReviewInput, name: string) {
  const baseline = baselineIn(stack, name);
  // It makes no difference whether a source writes out the defaults of a route.
  const plain = baseline && { ...baseline, declared: filterFields(baseline.declared, (key) => !isRouteKey(key)) };
  const live = inventoryOf(view, stack.stack).apps.includes(name) && readLiveApp(view, stack.stack, name, plain);
  return live ? { ...live, fields: comparable(live.fields, projectOfStack(view, stack.stack)) } : undefined;
}

/** Lists the differences between what two stacks run. */
export function compareStacks(view: CatalogView, from: ReviewInput, to: ReviewInput): FieldChange[] {
  const mask = joinMasks(from.mask, to.mask);
  const names = union(...[from, to].map(({ stack }) => inventoryOf(view, stack).apps)).sort();
  const ofApps = names.flatMap((app): FieldChange[] => {
    const a = appIn(view, from, app);
    const b = appIn(view, to, app);
    if (a && b) {
      // Each stack builds into its own repositories.
      const [one, other] = [a, b].map(({ version }) => version.resolvedImage?.split('@')[1]);
      const changes = visibleChanges(a, b).filter(({ path }) => path[0] !== 'image' || !one || one !== other);
      return changes.map((change) => describeChange(app, change, mask));
    }
    const only = a ?? b;
    return only ? [{ app, field: 'app', [a ? 'from' : 'to']: only.version.spec.image }] : [];
  });
  const [a, b] = [from, to].map((stack) => liveSecretFields(view, stack, baselineIn(stack, STACK)?.declared ?? {}));
  return [...ofApps, ...changesBetween(a, b).map((change) => describeChange(STACK, change, mask))];
}

import { fromAllContainers } from '../../../../protocol/extra-containers.ts';
import { COMPOSE_PARITY, CPU_RESERVATIONS } from '../../../../protocol/features.ts';
import { featuresUsed, withoutFeature } from '../../../../protocol/features-used.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { StackDocument, type StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { StoredSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { isFeatureUsable } from '../../../foundation/hosts/core/usable-feature.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { notice } from './draft.ts';

/** Deploys a stack by the rules of 0.2.0 while a member still runs that release. Afterwards, says what its next deploy changes. */
export function adaptToRelease(
  view: CatalogView,
  stack: string,
  document: StackDocument,
): { document: StackDocument; notices: StackNotice[] } {
  if (!isFeatureUsable(view, CPU_RESERVATIONS) && featuresUsed(StackDocument, document).includes(CPU_RESERVATIONS)) {
    const older = adaptToRelease(view, stack, withoutFeature(StackDocument, document, CPU_RESERVATIONS));
    return { ...older, notices: [...older.notices, notice('warning', msg('stacks.cpu-needs-upgrade'))] };
  }
  if (!isFeatureUsable(view, COMPOSE_PARITY) && featuresUsed(StackDocument, document).includes(COMPOSE_PARITY)) {
    const notices = [notice('warning', msg('stacks.parity-needs-upgrade'))];
    return { document: withoutFeature(StackDocument, document, COMPOSE_PARITY), notices };
  }
  const switched = document.apps.flatMap(({ name, spec }) => {
    const app = readApp(view, stack, name);
    const deployed = app?.deployments[0] && readVersion(view, app, app.deployments[0].version)?.spec;
    return deployed !== undefined && deployed.compose !== spec.compose ? { name, deployed } : [];
  });
  const names = switched.map(({ name }) => name);
  if (names.length === 0) return { document, notices: [] };
  if (switched.every(({ deployed }) => !deployed.compose))
    return { document, notices: [notice('warning', msg('stacks.parity-begins', { names }))] };
  const level = switched.some(({ deployed }) => hasNewerStorage(deployed)) ? 'error' : 'warning';
  return { document, notices: [notice(level, msg('stacks.client-too-old', { names }))] };
}

/** Checks for data that a client of 0.2.0 would replace with a new volume or with the user's file. */
const hasNewerStorage = (spec: StoredSpec): boolean =>
  fromAllContainers(spec, ({ volumes }) => volumes).some(({ subpath }) => subpath) ||
  fromAllContainers(spec, ({ files }) => files).some(({ writable }) => writable);

import { msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { type AppTarget, refuseExcesses } from './check-ceilings.ts';
import { adoptedVolumesOf, gpuVariablesOf, refuseNeeds } from './check-spec.ts';
import { refuseUngranted } from './grants.ts';

type DeploymentTarget = AppTarget & { readonly cluster: string };

/** Refuses to start containers that need a grant which the team lacks. Every command that can start some must call it. */
export function refuseStart(view: CatalogView, spec: VersionSpec, target: DeploymentTarget): Refused | undefined {
  const { revokedGrants = [] } = view.get(appRecords.key(target.stack, target.app)) ?? {};
  const adopted = revokedGrants.includes('adopt-volumes') ? adoptedVolumesOf(view, spec, target.stack) : [];
  return (
    refuseNeeds(view, spec, target) ??
    refuseUngranted(view, target, 'gpus', gpuVariablesOf(spec)) ??
    refuseExcesses(view, spec, target) ??
    refuseUngranted(view, target, 'adopt-volumes', adopted)
  );
}

/** Works like `refuseStart`, for a stored version. */
export function refuseResume(view: CatalogView, version: number, target: DeploymentTarget): Refused | undefined {
  const stored = view.get(versionRecords.key(target.stack, target.app, version));
  if (stored === undefined) return undefined;
  return refuseStart(view, stored.spec, { ...target, defaultMemoryBytes: stored.memoryLimitBytes ?? 0 });
}

/**
 * Refuses to cancel or supersede the removal of a deployment that the team could not start. Even the deploy of a harmless
 * version would bring it back, because a failed operation restores the state from before the removal.
 */
export function refuseDuringUndeploy(view: CatalogView, target: DeploymentTarget): Refused | undefined {
  const app = view.get(appRecords.key(target.stack, target.app));
  const deployment = app?.deployments.find(({ cluster }) => cluster === target.cluster);
  const operation = deployment && runningOperation(view, deployment);
  if (deployment === undefined || operation?.kind !== 'undeploy') return undefined;
  const versions = [deployment.version, operation.previous?.version ?? deployment.version];
  if (versions.every((version) => refuseResume(view, version, target) === undefined)) return undefined;
  return refuse('conflict', msg('grants.undeploying', { id: operation.id }));
}

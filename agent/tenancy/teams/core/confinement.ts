/**
 * The host's own check of a container, after that of the steward.
 *
 * - When a version is deployed to a cluster, the steward records in it which of its needs are allowed there. The record reaches
 *   the host with each award.
 * - The host creates a container only if each of its needs is in that record, or has a grant or an approval in its own catalog.
 *
 * So a host that has not received a grant yet still runs the replica, and an app still heals after a revocation. A version that
 * has reached a deployment in any other way is refused. A container that exists is not checked again.
 */

import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Confinement } from '../../../../protocol/schemas/workloads/confinement.ts';
import type { ResolvedSpec, Version } from '../../../../protocol/schemas/workloads/version.ts';
import {
  includesOnAllHosts,
  includesPrivilege,
  isNamedPrivilege,
  type Privilege,
} from '../../../../protocol/tenancy/team-values.ts';
import { PROGRAM_SETTINGS, programSettingsOf } from '../../../../protocol/workloads/host-programs.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { Accepted, CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { resolvedSpec } from '../../../workloads/placement/core/resolved-spec.ts';
import type { PlannedContainer } from '../../../workloads/runtime/core/container.ts';
import { approvedNeedsOf } from './approvals.ts';
import { keptVersionOf } from './check-needs.ts';
import type { Change } from './gains.ts';
import { ownHostsOf, privilegesOf } from './grants.ts';
import { needsOfSpec, scopeOfStack } from './needs.ts';

/** These depend on the records of networks and volumes, which can change after a deploy, and which a host may lack. */
const STEWARD_ONLY: readonly Privilege[] = ['macvlan', 'nfs', 'driver-options', 'adopt-volumes'];

/** Lists the needs that follow from a spec alone. */
function hostNeedsOf(view: CatalogView, stack: string, resolved: ResolvedSpec): { name: string; grant: Privilege }[] {
  // Shoal adds these fields. Any other that is unknown counts as a need.
  const { resolvedImage, extraImages, confinedTo, allowedNeeds, healthyDeadlineMs, ...spec } = resolved;
  return needsOfSpec(scopeOfStack(view, stack), spec, spec.memoryBytes).flatMap(({ name, grant }) =>
    grant === undefined || STEWARD_ONLY.includes(grant) ? [] : { name, grant },
  );
}

/** Records in the versions that a command creates or deploys what hosts may give their containers. */
export function confineVersions(accepted: Accepted, before: CatalogView, actor: Actor): Accepted {
  const after = overlay(before, accepted.writes);
  const amended = new Map<string, Version>();
  for (const { key, value } of accepted.writes)
    if (versionRecords.owns(key) && value !== undefined) amended.set(key, withGrantsUsed(after, value as Version));
  const apps = accepted.writes.flatMap(({ key, value }) => (appRecords.owns(key) && value ? (value as App) : []));
  for (const { stack, name, deployments } of apps)
    for (const { cluster, version: number } of deployments) {
      const key = versionRecords.key(stack, name, number);
      const version = amended.get(key) ?? after.get(key);
      const recorded = version && withAllowedNeeds({ before, after }, version, cluster, actor);
      if (recorded !== undefined && recorded !== version) amended.set(key, recorded);
    }
  const added = [...amended].filter(([key]) => !accepted.writes.some((write) => write.key === key));
  const writes = [
    // A member that receives a deployment must already have the record of its version.
    ...added.map(([key, value]) => ({ key, value })),
    ...accepted.writes.map((write) => (amended.has(write.key) ? { ...write, value: amended.get(write.key) } : write)),
  ];
  return { ...accepted, writes };
}

/** Adds the held path and device grants that a spec uses to those that were recorded. */
function grantsUsed(
  view: CatalogView,
  { stack, spec, confinedTo = [] }: Pick<Version, 'stack' | 'spec' | 'confinedTo'>,
  held: readonly Privilege[],
): string[] {
  const needed = hostNeedsOf(view, stack, spec).map(({ grant }) => grant);
  return [...new Set([...confinedTo, ...needed.filter((each) => isNamedPrivilege(each) && held.includes(each))])];
}

/** Hosts check the files behind these grants at every start, even if they have not received a grant yet, or if it was revoked. */
function withGrantsUsed(view: CatalogView, version: Version): Version {
  const team = ownerOf(view, 'stack', version.stack);
  const confinedTo = team === undefined ? [] : grantsUsed(view, version, privilegesOf(view, team));
  return confinedTo.length === 0 ? version : { ...version, confinedTo };
}

/** Returns the same object if nothing is new. A stack without a team gets a record too, because it can be transferred. */
function withAllowedNeeds({ before, after }: Change, version: Version, cluster: string, actor: Actor): Version {
  const { stack, spec } = version;
  const needs = hostNeedsOf(after, stack, resolvedSpec(version));
  if (needs.length === 0 && programSettingsOf(spec).length === 0) return version;
  const team = ownerOf(after, 'stack', stack);
  const held = team === undefined ? [] : privilegesOf(after, team, cluster);
  const recordedIn = (each: Version) => each.allowedNeeds?.[cluster] ?? [];
  const kept = keptVersionOf({ before, after }, version, actor);
  const approved = [...approvedNeedsOf(after, stack), ...(kept ? recordedIn(kept) : [])];
  const allowed = needs
    .filter(({ name, grant }) => team === undefined || includesPrivilege(held, grant) || approved.includes(name))
    .map(({ name }) => name);
  if (programSettingsOf(spec).length > 0 && (team === undefined || held.includes('host-access')))
    allowed.push(PROGRAM_SETTINGS);
  const recorded = recordedIn(version);
  if (allowed.every((name) => recorded.includes(name))) return version;
  return { ...version, allowedNeeds: { ...version.allowedNeeds, [cluster]: [...new Set([...recorded, ...allowed])] } };
}

/** Returns what a host must enforce when it creates a container of a stack. */
export function confinementOf(view: CatalogView, container: PlannedContainer): Confinement {
  const { hostId, stack, cluster, spec } = container;
  const { allowedNeeds = [], confinedTo = [] } = spec;
  const isPreview = previewParentOf(view, stack) !== undefined;
  const team = ownerOf(view, 'stack', stack) ?? container.team;
  if (team === undefined) {
    if (isPreview) return { confinedTo: [], canSteerPrograms: false };
    return { ...(confinedTo.length > 0 && { confinedTo }), canSteerPrograms: true };
  }
  const held = privilegesOf(view, team, cluster);
  const isOwnHost = held.includes('own-hosts') && ownHostsOf(view, team).includes(hostId);
  const isGranted = (privilege: Privilege) => (isOwnHost ? includesPrivilege : includesOnAllHosts)(held, privilege);
  const allowed = [...allowedNeeds, ...approvedNeedsOf(view, stack)];
  const needs = hostNeedsOf(view, stack, spec)
    .filter(({ name, grant }) => !allowed.includes(name) && !isGranted(grant))
    .map(({ name }) => name);
  const refusal = needs.length > 0 && { refusal: { team, needs: [...new Set(needs)] } };
  if (isPreview) return { ...refusal, confinedTo: [], canSteerPrograms: false };
  if (held.includes('host-access')) return { ...refusal, canSteerPrograms: true };
  return {
    ...refusal,
    confinedTo: grantsUsed(view, { stack, spec, confinedTo }, held),
    canSteerPrograms: isGranted('host-access') || allowedNeeds.includes(PROGRAM_SETTINGS),
  };
}

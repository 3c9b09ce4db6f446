import { msg } from '../../../../../protocol/messages/message.ts';
import type { StackRequest } from '../../../../../protocol/schemas/stacks/stack.ts';
import { failoverDelaysMs } from '../../../../../protocol/storage/standby-age.ts';
import { writeDuration } from '../../../../../protocol/units.ts';
import { fromAllContainers } from '../../../../../protocol/workloads/extra-containers.ts';
import { readVolume } from '../../../../storage/volumes/core/copies.ts';
import { deployStateOf } from '../../../../workloads/apps/core/stacks.ts';
import { appRecords } from '../../../../workloads/apps/records.ts';
import type { ChangeSet } from '../change-set.ts';
import type { Draft } from '../draft.ts';
import { readLiveApp } from '../overrides/app-fields.ts';
import { type DraftedApp, replacedRunsOf } from '../plan-apps.ts';

interface EffectsInput extends Pick<StackRequest, 'ttlMs'> {
  readonly stack: string;
  readonly apps: readonly DraftedApp[];
  readonly pruned: readonly string[];
  readonly changes: ChangeSet;
}

/** Reports what a deploy does that the differences of its apps do not show. */
export function reportEffects(draft: Draft, input: EffectsInput): void {
  const { stack, ttlMs, apps, changes } = input;
  for (const drafted of apps) {
    const { name, at } = drafted.definition;
    if (replacedRunsOf(draft.before, drafted).length > 0)
      draft.report('warning', msg('stacks.stops-run', { name }), at);
    if (drafted.deploy.canary) draft.report('note', msg('stacks.awaits-canary', { stack, name }), at);
  }
  for (const command of changes.setup) {
    if (command.kind !== 'volume.update' && command.kind !== 'volume.create') continue;
    const {
      standbyIntervalMs,
      autoFailover,
      failoverDelayMs = failoverDelaysMs.default,
    } = readVolume(draft.view, stack, command.volume) ?? {};
    if (!standbyIntervalMs) continue;
    const params = { volume: command.volume, interval: writeDuration(standbyIntervalMs) };
    const terms = msg('standbys.auto-terms', { delay: writeDuration(failoverDelayMs) });
    draft.report(
      'note',
      autoFailover ? msg('stacks.automatic-standby', { ...params, terms }) : msg('stacks.manual-standby', params),
    );
  }
  const { expiresAt, isRemoved } = deployStateOf(draft.before, stack) ?? {};
  if (ttlMs) draft.report('warning', msg('stacks.expires-in', { duration: writeDuration(ttlMs) }));
  else if (ttlMs === 0 && expiresAt && !isRemoved) draft.report('note', msg('stacks.no-longer-expires'));
  reportDeletions(draft, input);
}

/** A deploy ends by deleting the secrets and networks that the source no longer has, unless an app uses them. */
function reportDeletions(draft: Draft, { stack, pruned, changes: { before, document } }: EffectsInput): void {
  const missing = (names: readonly string[], kept: readonly { name: string }[] = []) =>
    names.filter((name) => kept.every((each) => each.name !== name));
  const networks = missing(before.networks, document.networks);
  if (networks.length > 0) draft.report('note', msg('stacks.deletes-networks', { names: networks }));
  const dropped = missing(before.secrets, document.secrets);
  if (dropped.length === 0) return;
  const used = draft.view
    .list(appRecords.prefix(stack))
    .flatMap(({ value: { name } }) => (pruned.includes(name) ? [] : (readLiveApp(draft.view, stack, name) ?? [])))
    .flatMap(({ version }) => fromAllContainers(version.spec, ({ secrets }) => secrets));
  const names = missing(dropped, used);
  if (names.length > 0) draft.report('warning', msg('stacks.deletes-secrets', { names }));
}

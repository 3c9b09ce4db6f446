import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { readVolume } from '../../volumes/core/copies.ts';
import { type HostStates, problemOfCopy } from '../../volumes/core/locations.ts';
import { volumeFailover } from '../../volumes/core/operations.ts';
import { refuseUnknown, startOperation } from '../../volumes/core/start-operation.ts';
import { type Standby, type StandbySet, standbyOf, standbySetsOf } from './sets.ts';

/** Returns the standby that a user's failover would promote, or why there must be none. */
export function planFailover(
  view: CatalogView,
  { stack, volume: name }: { readonly stack: string; readonly volume: string },
  stateOf: HostStates,
): { readonly set: StandbySet; readonly standby: Standby } | { readonly reason: Message } {
  const volume = `${stack}/${name}`;
  const set = standbySetsOf(view, stack).get(name);
  const standby = set && standbyOf(view, set, name);
  if (set === undefined || standby === undefined) return { reason: msg('standbys.none', { volume }) };
  if (set.sources.every((copy) => problemOfCopy(copy, stateOf) === undefined))
    return {
      reason: msg('standbys.source-is-up', { volume, host: set.sources[0].hostName, standby: standby.hostName }),
    };
  if (standby.hasReplacedData) return { reason: msg('standbys.replaced-data', { volume, stack }) };
  if (stateOf(standby.hostId) !== 'up')
    return { reason: msg('standbys.host-down', { volume, host: standby.hostName }) };
  return { set, standby };
}

/** Starts a failover on the standby's host, which checks again that the volume is unavailable. */
export function failOver(command: CommandOf<'volume.failover'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, volume: name } = command;
  const record = readVolume(view, stack, name);
  if (record === undefined) return refuseUnknown(stack, name);
  const set = standbySetsOf(view, stack).get(name);
  const standby = set && standbyOf(view, set, name);
  if (set === undefined || standby === undefined)
    return refuse('conflict', msg('standbys.none', { volume: `${stack}/${name}` }));
  const others = standby.copies.flatMap(({ volume }) =>
    volume === name ? [] : (readVolume(view, stack, volume) ?? []),
  );
  const volumes = [record, ...others] as const;
  const title = msg('operation-kinds.volume-failover', { volume: volumes.map((each) => `${stack}/${each.name}`) });
  const input = { isPartial: volumes.length < set.names.length };
  return startOperation(volumeFailover, { volumes, hostId: standby.hostId, title, input }, view, context);
}

import { msg } from '../../../../../protocol/messages/message.ts';
import type { StackInventory } from '../../../../../protocol/schemas/workloads/stack.ts';
import { isWithin } from '../../../../../protocol/traffic/route-policies.ts';
import { extrasOf } from '../../../../../protocol/workloads/extra-containers.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { currentCopy } from '../../../../storage/volumes/core/copies.ts';
import { baseName, containerMounts, normalPath } from '../../../../storage/volumes/core/mounts.ts';
import { volumeRecords } from '../../../../storage/volumes/records.ts';
import { mountPointsOf } from '../../../../workloads/apps/core/file-paths.ts';
import type { Draft } from '../draft.ts';
import { inventoryOf } from '../inventory.ts';
import type { LiveApp } from '../overrides/app-fields.ts';
import type { Risk, Sides } from './risk.ts';

type Pins = StackInventory['pins'];

interface Storage {
  /** The path in the container, after the name of the sidecar if it is in one. */
  readonly target: string;
  /** A volume with its subpath, or a host path with its host. Absent if the mount keeps no data. */
  readonly source?: string;
  readonly volume?: string;
  readonly isFromImage?: boolean | undefined;
  /** Present if each replica has its own volume. Their names depend on this. */
  readonly layout?: string;
}

/** Host paths that hold no data of an app. */
const SYSTEM_PATH = /^\/(dev|proc|sys|run|var\/run|etc\/(localtime|timezone))(\/|$)|\.sock$/;

export function storageOf(view: CatalogView, { app, version, fields }: LiveApp, pins: Pins): Storage[] {
  return [{ ...version.spec, name: undefined }, ...extrasOf(version.spec)].flatMap(({ name: extra, ...spec }) => {
    const at = (path: string) => `${extra === undefined ? '' : `${extra}:`}${normalPath(path)}`;
    const volumes = containerMounts(view, app, spec, extra).map(({ name, target, subpath, sharing, isFromImage }) => ({
      target: at(target),
      source: subpath ? `${name}/${subpath.path}` : name,
      volume: name,
      isFromImage,
      ...(sharing === 'per-replica' && { layout: `${fields.cluster} ${app.mode === 'global'}` }),
    }));
    const binds = (spec.binds ?? []).flatMap((bind) => {
      const [path = '', target = '', options = ''] = bind.split(':');
      const isData = path in pins || !(SYSTEM_PATH.test(path) || options.split(',').includes('ro'));
      const host = app.mode === 'global' ? undefined : pins[path];
      return isData ? { target: at(target), source: host ? `${host}:${path}` : path } : [];
    });
    const lasting = [...volumes, ...binds];
    const others = mountPointsOf(spec).map(({ path }) => ({ target: at(path) }));
    return [...lasting, ...others.filter(({ target }) => lasting.every((each) => each.target !== target))];
  });
}

/** Lists the volumes that may have data. One that a user has named counts even if it was empty when its host last looked. */
export const volumesWithData = (view: CatalogView, stack: string): string[] =>
  view.list(volumeRecords.prefix(stack)).flatMap(({ value: { name, nfs, plugin, image } }) => {
    const copy = currentCopy(view, stack, name);
    return nfs || plugin || (copy && !(image && copy.isDisposable)) ? baseName(name) : [];
  });

/** The first replica in the default cluster keeps a volume that becomes per-replica. */
const hasSameData = (old: Storage, next: Storage): boolean =>
  old.source === next.source && (old.layout === next.layout || (!old.layout && next.layout === '"default" false'));

/**
 * Lists the mounts that lose their volume or data path, or that a new mount partly hides.
 *
 * @param pins the hosts of the data paths after the deploy
 */
export function* mountRisks(
  { before, view }: Pick<Draft, 'before' | 'view'>,
  stack: string,
  sides: Sides,
  pins: Pins,
): Generator<Risk> {
  const withData = volumesWithData(before, stack);
  const oldPins = { ...pins, ...inventoryOf(before, stack).pins };
  for (const [name, app] of sides.before) {
    const successor = sides.after.get(name);
    const olds = storageOf(before, app, oldPins);
    const news = successor ? storageOf(view, successor, pins) : [];
    for (const old of olds.filter(keepsData)) {
      const hasData = old.volume === undefined || withData.includes(old.volume);
      const risk = { app: name, hasData, blocksPush: hasData, needsConfirmation: true };
      const next = news.find(({ target }) => target === old.target);
      const loss = lossOf(name, old, next);
      if (loss) yield { ...risk, ...loss };
      if (next === undefined || !hasData) continue;
      for (const path of hiddenPathsOf(old, olds, news)) {
        const message = msg('overrides.mount-hidden', { name, source: old.source, path });
        yield { ...risk, kind: 'mount-replaced', needsConfirmation: false, message };
      }
    }
  }
}

type DataStorage = Storage & { readonly source: string };

const keepsData = (storage: Storage): storage is DataStorage => storage.source !== undefined;

/** Says how an app loses the data of a mount, if the next mount at the same path does not have it. */
function lossOf(name: string, old: DataStorage, next: Storage | undefined): Pick<Risk, 'kind' | 'message'> | undefined {
  const params = { name, source: old.source, target: old.target };
  if (next?.source === undefined) return { kind: 'mount-removed', message: msg('overrides.mount-removed', params) };
  if (next.source !== old.source)
    return { kind: 'mount-replaced', message: msg('overrides.mount-replaced', { ...params, next: next.source }) };
  if (!hasSameData(old, next)) return { kind: 'mount-replaced', message: msg('overrides.mount-regrouped', params) };
  return undefined;
}

/** Lists the new mounts below an old one, such as `/data/cache` below `/data`. One that mounts the same files again hides nothing. */
function hiddenPathsOf(old: DataStorage, olds: readonly Storage[], news: readonly Storage[]): string[] {
  return news
    .filter(({ target }) => isWithin(target, old.target) && olds.every((each) => each.target !== target))
    .filter(({ target, source }) => source !== old.source + target.slice(old.target.length))
    .map(({ target }) => target);
}

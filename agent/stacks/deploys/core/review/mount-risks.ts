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
    for (const old of olds) {
      const { source, target, volume } = old;
      if (source === undefined) continue;
      const hasData = volume === undefined || withData.includes(volume);
      const risk = { app: name, hasData, blocksPush: hasData, needsConfirmation: true };
      const params = { name, source, target };
      const next = news.find((each) => each.target === target);
      if (next?.source === undefined)
        yield { ...risk, kind: 'mount-removed', message: msg('overrides.mount-removed', params) };
      else if (next.source !== source)
        yield {
          ...risk,
          kind: 'mount-replaced',
          message: msg('overrides.mount-replaced', { ...params, next: next.source }),
        };
      else if (!hasSameData(old, next))
        yield { ...risk, kind: 'mount-replaced', message: msg('overrides.mount-regrouped', params) };
      for (const { target: path, source: other } of next && hasData ? news : []) {
        const isNewBelow = isWithin(path, target) && olds.every((each) => each.target !== path);
        if (isNewBelow && other !== source + path.slice(target.length))
          yield {
            ...risk,
            kind: 'mount-replaced',
            needsConfirmation: false,
            message: msg('overrides.mount-hidden', { name, source, path }),
          };
      }
    }
  }
}

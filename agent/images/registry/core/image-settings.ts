import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ImageSettings } from '../../../../protocol/schemas/images/image.ts';
import {
  type CatalogView,
  type DecideContext,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { imageSettingsRecord } from '../records.ts';

/** Updates the bandwidth limits for image transfers. Omitted limits are unchanged, and null removes a limit. */
export function setImages(command: CommandOf<'images.set'>, view: CatalogView, context: DecideContext): Verdict {
  const key = imageSettingsRecord.key();
  const { kind: _kind, ...changes } = command;
  const { updatedAt: _at, ...before } = view.get(key) ?? { updatedAt: '' };
  const set = Object.entries({ ...before, ...changes }).filter(([, rate]) => typeof rate === 'number');
  const settings: ImageSettings = { ...Object.fromEntries(set), updatedAt: timestamp(context) };
  return { ok: true, writes: [{ key, value: settings }], body: settings, primaryKey: key };
}

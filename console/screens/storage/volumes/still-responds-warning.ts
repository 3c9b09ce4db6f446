import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { t } from '../../../text/text.ts';

/** Returns a sentence to append to a question that gives up data on a host whose containers may still run. */
export const stillRespondsWarning = (volume: Volume | undefined): string =>
  volume?.isHostResponding ? ` ${t('volume.stillResponds', { host: volume.hostName ?? '' })}` : '';

import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';

/** Returns the commands that give cron jobs the settings that only a user can change. */
export const cronSettingsOf = (view: CatalogView, source: string, stack: string, apps: readonly string[]): Command[] =>
  apps.flatMap((app) => {
    const { overlap = 'skip', suspended = false } = readApp(view, source, app)?.cron ?? {};
    return overlap === 'skip' && !suspended ? [] : { kind: 'app.put', stack, app, overlap, suspended };
  });

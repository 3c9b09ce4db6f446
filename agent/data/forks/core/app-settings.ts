import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { App, appSettings } from '../../../../protocol/schemas/workloads/app.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';

// A backup has the whole record of an app, but a fork and a restore create the app from commands. A deploy sends some of its settings.
// The others come back only through this file.

type Setting = (typeof appSettings)[number];

/** Returns the settings of an app that no deploy sends. A new setting does not compile until it is listed here. */
function settingsOf({ description, keepVersions, onHostLoss, rollout, history }: App) {
  const sentByDeploy = undefined;
  return withoutUndefined({
    description,
    keepVersions,
    onHostLoss,
    rollout,
    history,
    cron: sentByDeploy,
    alerts: sentByDeploy,
    metrics: sentByDeploy,
    sleepAfterMs: sentByDeploy,
  } satisfies Record<Setting, unknown>);
}

/** A deploy sends the schedule of a cron job, but not these. */
function cronSettingsOf({ cron }: App) {
  const { overlap = 'skip', suspended = false } = cron ?? {};
  return overlap === 'skip' && !suspended ? {} : { overlap, suspended };
}

/**
 * Returns the commands that give the apps of `stack` the settings that they had in `source`. An app that exists keeps its own,
 * apart from those of a cron job.
 */
export function appSettingsOf(
  views: { readonly saved: CatalogView; readonly current: CatalogView },
  source: string,
  stack: string,
  apps: readonly string[],
): Command[] {
  return apps.flatMap((app) => {
    const saved = readApp(views.saved, source, app);
    if (saved === undefined) return [];
    const isNew = readApp(views.current, stack, app) === undefined;
    const change = { ...(isNew && settingsOf(saved)), ...cronSettingsOf(saved) };
    return Object.keys(change).length === 0 ? [] : { kind: 'app.put', stack, app, ...change };
  });
}

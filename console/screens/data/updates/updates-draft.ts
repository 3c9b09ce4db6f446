import type { ApiBody } from '../../../../protocol/api-client.ts';
import { ALWAYS, parseUpdateWindow, WEEK } from '../../../../protocol/data/update-window.ts';
import { shellQuote } from '../../../../protocol/foundation/shell-quote.ts';
import type { StackUpdates } from '../../../../protocol/schemas/data/update.ts';
import type { UpdateCheck } from '../../../../protocol/schemas/data/update-settings.ts';
import { parseDuration, writeDuration } from '../../../../protocol/units.ts';
import { pair } from '../../../format/row-formats.ts';
import { lines } from '../../../format/rules.ts';

const SHELL = ['/bin/sh', '-c'];
export const checkFormat = pair();

function lineOf({ app, command }: UpdateCheck): string {
  const isScript = command.length === 3 && SHELL.every((word, index) => command[index] === word);
  return `${app}=${isScript ? command[2] : command.map(shellQuote).join(' ')}`.replaceAll('\n', '; ');
}

function windowDraftOf(window: string) {
  const [from = '02:00', to = '05:00'] = window.match(/\d+:\d+/g)?.map((time) => time.padStart(5, '0')) ?? [];
  const days = (parseUpdateWindow(window)?.days ?? []).flatMap((day) => WEEK[day] ?? []);
  return { hasWindow: window !== ALWAYS, days, from, to };
}

export const draftOf = ({ chosen, settings }: StackUpdates) => ({
  mode: chosen.isEnabled === undefined ? 'files' : String(chosen.isEnabled),
  apps: chosen.apps ?? [],
  minAge: writeDuration(settings.minAgeMs),
  ...windowDraftOf(settings.window),
  timeZone: settings.timeZone,
  checks: settings.checks.map(lineOf).join('\n'),
  healthyFor: writeDuration(settings.healthyForMs),
  interval: writeDuration(settings.intervalMs),
  secrets: settings.secrets.join('\n'),
  allowMissing: settings.allowMissing,
});
export type UpdatesDraft = ReturnType<typeof draftOf>;

const settingsOf = (draft: UpdatesDraft): Readonly<Record<string, unknown>> =>
  ({
    isEnabled: draft.mode === 'files' ? null : draft.mode === 'true',
    apps: draft.mode === 'files' || draft.apps.length === 0 ? null : draft.apps,
    minAgeMs: parseDuration(draft.minAge) ?? null,
    window: draft.hasWindow ? `${draft.days.join()} ${draft.from}-${draft.to}`.trim() : ALWAYS,
    timeZone: draft.timeZone || null,
    checks: lines(draft.checks)
      .map(checkFormat.read)
      .map(({ name = '', value = '' }) => ({ app: name, command: [...SHELL, value] })),
    healthyForMs: parseDuration(draft.healthyFor) ?? null,
    intervalMs: parseDuration(draft.interval) ?? null,
    secrets: lines(draft.secrets),
    allowMissing: draft.allowMissing,
  }) satisfies ApiBody<'setUpdates'>;

/** Returns only what the user has changed, so that the Compose files go on deciding the rest. */
export function changesOf(saved: UpdatesDraft, draft: UpdatesDraft): ApiBody<'setUpdates'> {
  const before = settingsOf(saved);
  return Object.fromEntries(
    Object.entries(settingsOf(draft)).filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(before[key])),
  );
}

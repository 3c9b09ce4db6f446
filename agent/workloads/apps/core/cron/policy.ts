import { msg } from '../../../../../protocol/messages/message.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import type { CronChange, CronPolicy } from '../../../../../protocol/schemas/workloads/cron.ts';
import { isJob } from '../../../../../protocol/workloads/run-state.ts';
import { checkSchedule } from '../../../../../protocol/workloads/schedule.ts';
import { type Refused, refuse, timestamp } from '../../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../../foundation/lib/core/context.ts';

const CRON_FIELDS = ['schedule', 'timeZone', 'overlap', 'suspended'] as const;

/** Applies the schedule and the history limit of a request to an app. Only a cron job has a schedule, and it must have one. */
export function withCronChange(
  before: App,
  change: CronChange & Pick<App, 'history'>,
  context: Context,
): { ok: true; app: App } | Refused {
  const names = { stack: before.stack, app: before.name };
  const { history } = change;
  if (history !== undefined && !isJob(before)) {
    const fieldErrors = [{ pointer: '/history', detail: msg('apps.field-only-for-jobs') }];
    return refuse('invalid-request', msg('cron.history-needs-job', names), fieldErrors);
  }
  const app = history === undefined ? before : { ...before, history };
  const given = CRON_FIELDS.filter((field) => change[field] !== undefined);
  if (app.mode !== 'cron') {
    const fieldErrors = given.map((field) => ({ pointer: `/${field}`, detail: msg('cron.field-only-for-cron') }));
    return given.length === 0 ? { ok: true, app } : refuse('invalid-request', msg('cron.not-cron', names), fieldErrors);
  }
  const { cron: old } = app;
  const { schedule = old?.schedule, timeZone = old?.timeZone ?? 'UTC' } = change;
  const { overlap = old?.overlap ?? 'skip', suspended = old?.suspended ?? false } = change;
  if (schedule === undefined) {
    const fieldErrors = [{ pointer: '/schedule', detail: msg('cron.field-required') }];
    return refuse('invalid-request', msg('cron.schedule-required'), fieldErrors);
  }
  const problem = checkSchedule({ expression: schedule, timeZone }, context.nowMs);
  if (problem !== undefined) {
    const pointer = problem.field === 'expression' ? '/schedule' : '/timeZone';
    const message = msg('common.labelled', { label: pointer, text: problem.message });
    return refuse('invalid-request', message, [{ pointer, detail: problem.message }]);
  }
  const hasSameTicks = old?.schedule === schedule && old.timeZone === timeZone && old.suspended === suspended;
  const since = hasSameTicks ? old.since : timestamp(context);
  const cron: CronPolicy = { schedule, timeZone, overlap, suspended, since };
  return { ok: true, app: { ...app, cron } };
}

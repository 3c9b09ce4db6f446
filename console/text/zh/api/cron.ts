import type { cron as english } from '../../../../protocol/messages/cron.ts';

export const cron: Record<keyof typeof english, string> = {
  'cron.not-cron':
    '{stack}/{app} 不是定时任务，没有计划。创建定时任务：shoal deploy STACK/NAME --image IMAGE --schedule "0 3 * * *"',
  'cron.schedule-required': '定时任务必须有计划。例如，shoal deploy --schedule "0 3 * * *" 表示每天 03:00 运行。',
  'cron.history-needs-job': '{stack}/{app} 不是任务或定时任务，没有运行历史。请移除历史记录上限。',
  'cron.field-only-for-cron': '仅适用于定时任务',
  'cron.field-required': '定时任务必须填写',
  'cron.missed-late': '未能在计划时间后 {minutes} 分钟内开始运行。',
  'cron.missed-overtaken': '未能在下一个计划时间之前开始运行。',
  'cron.skipped-overlap': '运行 {run} 尚未结束。',
  'cron.skipped-too-many': '已有 {max} 个运行尚未结束。',
  'cron.event-no-run': '{app} 在 {tick} 没有运行：{reason}',
  'cron.event-suspended': '定时任务 {app} 已暂停',
  'cron.event-resumed': '定时任务 {app} 已恢复',
};

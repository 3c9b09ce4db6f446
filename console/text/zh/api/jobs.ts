import type { jobs as english } from '../../../../protocol/messages/jobs.ts';

export const jobs: Record<keyof typeof english, string> = {
  'jobs.job-not-found': '任务 {stack}/{app} 不存在。创建任务：shoal run {stack}/{app} --image IMAGE',
  'jobs.run-not-found': '任务 {stack}/{app} 没有运行“{id}”。列出其运行：shoal job ls {stack}/{app}',
  'jobs.from-not-found': '应用 {stack}/{app} 不存在或没有版本。任务只能借用同一堆栈中的应用。',
  'jobs.image-required': '运行需要镜像。请指定镜像，或从应用借用。',
  'jobs.field-image-required': '除非从应用借用，否则必填',
  'jobs.logs-expired': '容器已被删除，其输出不再保留',

  'jobs.cancelled': '已按请求停止',
  'jobs.timed-out': '超过 {seconds} 秒的时限，已停止',
  'jobs.host-lost': '主机 {host} 失联，结果未知',
  'jobs.container-gone': '容器在运行期间从 {host} 上被删除，结果未知',
  'jobs.container-never-reported': '{host} 上没有该容器，结果未知。它很可能从未启动',
  'jobs.unplaceable': '没有主机能运行该任务',

  'jobs.event-stop': '停止 {app} 的运行 {id}',
  'jobs.event-succeeded': '{app} 的运行 {id} 已成功',
  'jobs.event-ended': '{app} 的运行 {id} 未成功：{reason}',
  'jobs.volume-in-use': '正在等待另一次运行，它正在写入同一个卷。',
};

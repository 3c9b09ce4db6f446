import type { autoscaling as english } from '../../../../protocol/messages/autoscaling.ts';

export const autoscaling: Record<keyof typeof english, string> = {
  'autoscaling.not-found': '{app} 在集群 {cluster} 中没有自动扩缩容策略。',
  'autoscaling.wrong-mode':
    '{app} 的模式是 {mode}，只有 replicated 模式的应用可以自动扩缩容。请以其他名称将其部署为 replicated 应用。',
  'autoscaling.min-above-max': '最小值 {min} 大于最大值 {max}。请降低最小值或提高最大值。',
  'autoscaling.two-targets': '该目标只能设为百分比或数量，不能同时设置。',
  'autoscaling.target-above-limit': '自动扩缩容目标不低于应用的限额，用量永远不会超过它。请降低目标，例如设为 70%。',
  'autoscaling.percent-needs-memory':
    '以百分比表示的自动扩缩容目标需要内存限额或预留。请在部署时设置，或将目标写成大小，例如 200m。',
  'autoscaling.outside-range':
    '{app} 在 {min} 到 {max} 个副本之间自动扩缩容。请选择该范围内的数量，或修改、删除其自动扩缩容策略。',
  'autoscaling.active': '副本数符合策略（最小 {min}，最大 {max}）。',
  'autoscaling.stabilizing': '策略需要 {wanted} 个副本。若持续 {window}，副本数将随之改变。',
  'autoscaling.warming-up': '正在等待部分副本的首批指标。',
  'autoscaling.at-max': '负载需要 {wanted} 个副本，但最大值为 {max}。',
  'autoscaling.no-capacity': '需要 {wanted} 个副本，但只能容纳 {replicas} 个。请添加主机或释放容量。',
  'autoscaling.no-usage-metrics': '部分副本尚未就绪或其主机无响应，用量未知。在此期间不会移除副本。',
  'autoscaling.no-traffic-metrics':
    '请求速率不完整。请检查应用是否有 HTTP 路由和就绪的副本，以及每台主机及其代理是否正常。在此期间不会移除副本。',
  'autoscaling.paused-at-zero': '应用已缩容到 0。扩容后将恢复自动扩缩容。',
  'autoscaling.paused-by-partition': '应用的负责成员无法联系多数主机。',
  'autoscaling.paused-by-sleep': '应用正在休眠。唤醒后将恢复自动伸缩。',
  'autoscaling.paused-by-rollout': '正在发布。仅在发布等待用户操作时增加副本，不会移除副本。',
  'autoscaling.paused-by-operation': '有操作正在进行。结束后将恢复自动扩缩容。',
  'autoscaling.reason-cpu': '每副本 CPU {value}，目标 {target}',
  'autoscaling.reason-memory': '每副本内存 {value}，目标 {target}',
  'autoscaling.reason-rps': '每副本每秒 {value} 个请求，目标 {target}',
  'autoscaling.reason-schedule': '计划“{cron}”生效中',
  'autoscaling.reason-range': '最小 {min}，最大 {max}',
  'autoscaling.event-set': '将 {cluster} 中的 {app} 设为在 {min} 到 {max} 个副本之间自动扩缩容',
  'autoscaling.event-deleted': '停止 {cluster} 中 {app} 的自动扩缩容',
  'autoscaling.event-scaled': '{cluster} 中的 {app} 已从 {from} 个副本自动调整为 {to} 个（{reasons*；}）',
  'autoscaling.event-limited': '{cluster} 中 {app} 的自动扩缩容受限（{reasons*；}）。{message}',
};

import type { workerData as english } from '../../../../protocol/messages/worker-data.ts';

export const workerData: Record<keyof typeof english, string> = {
  'worker-data.bad-response': '工作主机 {host} 发送了关于其卷的无效响应。请用 `shoal doctor` 检查它。',
  'worker-data.claimed': '另一个成员已在 {host} 上执行此操作。',
  'worker-data.host-path': '{host} 是工作主机，其主机路径无法备份。请改为将数据保存在卷中。',
  'worker-data.not-allowed':
    '{host} 是工作主机，挂载 {volume} 的应用并非都可以在其上运行。请选择其他主机，或用 `shoal deploy --allow-workers` 部署这些应用。',
  'worker-data.old-release': '工作主机 {host} 的代理版本过旧，不支持此操作。请升级后重试。',
  'worker-data.rejoin-as-worker':
    '{host} 在恢复前是工作主机，必须以名称和团队都相同的工作主机身份重新加入。请用 `shoal host add --worker --name {host}` 创建其令牌。',
  'worker-data.too-many-changes': '工作主机 {host} 更改其卷过于频繁。它将稍后重试。',
  'worker-data.too-slow': '工作主机未在 {hours} 小时内发送完其卷。请检查其网络连接。',
};

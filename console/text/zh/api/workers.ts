import type { workers as english } from '../../../../protocol/messages/workers.ts';

export const workers: Record<keyof typeof english, string> = {
  'workers.call-refused': '工作主机不得发起此请求（{activity}）。',
  'workers.call-unsupported': '{host} 是工作主机，不参与{activity}。请使用正式成员。',
  'workers.role-fixed':
    '{host} 已加入，不能以此方式在工作主机与正式成员之间切换或加入其他集群。请移除该主机，删除其数据目录后重新加入。',
  'workers.team-cluster': '团队 {team} 的主机必须作为工作主机加入其私有集群。请指定该集群。',
  'workers.not-allowed': '它是工作主机，而应用未请求工作主机（allowWorkers 或该工作主机的集群）',
  'workers.needs-own-host': '应用使用了主机选项，而其团队只能在自有主机上使用这些选项',
  'workers.too-old': '它是工作主机，其代理版本过旧，不支持此版本的某项设置',
  'workers.offer-too-large': '它是工作主机，提供的内存超过了已知的内存大小',
  'workers.memory-grew':
    '{host} 报告的内存为 {size}，超过加入时的大小。如果已为该机器扩容，请删除其标签 worker-memory-mib',
  'workers.too-many-hosts':
    '团队 {team} 的自有主机已达上限 {max} 台，或含已移除主机的上限 {maxEver} 台。请移除主机，或向网格管理员申请。',
  'workers.too-many-tokens': '团队 {team} 的加入令牌已达上限 {max} 个。令牌会在过期 7 天后删除。',
  'workers.name-own-cluster': '团队管理员只能向本团队的私有集群添加工作主机。请选择工作主机并指定该集群。',
  'workers.name-needs-worker': '加入令牌只能为工作主机命名。正式成员在加入时自行选择名称。',
  'workers.team-host-fixed': '{host} 是团队的自有主机，只能留在其集群中。如需移出，请排空并移除该主机。',
  'workers.grant-needs-own-cluster': '授权 own-hosts 仅适用于团队 {team} 的私有集群。请指定该集群。',
  'workers.invalid-message':
    '另一台主机发送了无效的消息（{what}，字段 {field}）。请升级其代理；如果仍未解决，请检查该主机是否已被入侵。',
  'workers.no-uplink': '此工作主机未连接到任何成员。',
  'workers.forward-busy': '上一批日志行仍在发送中。',
};

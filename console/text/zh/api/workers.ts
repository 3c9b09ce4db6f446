import type { workers as english } from '../../../../protocol/messages/workers.ts';

export const workers: Record<keyof typeof english, string> = {
  'workers.call-refused': '工作主机不得发起此请求（{activity}）。',
  'workers.call-unsupported': '{host} 是工作主机，不参与{activity}。请使用正式成员。',
  'workers.role-fixed':
    '{host} 已加入，不能以此方式在工作主机与正式成员之间切换或加入其他集群。请移除该主机，删除其数据目录后重新加入。',
  'workers.team-cluster': '团队 {team} 的主机必须作为工作主机加入其私有集群。请指定该集群。',
};

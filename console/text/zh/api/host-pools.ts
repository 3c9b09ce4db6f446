import type { hostPools as english } from '../../../../protocol/messages/host-pools.ts';

export const hostPools: Record<keyof typeof english, string> = {
  'host-pools.user-share':
    '{user} 已占用此主机 {capacity} 个{pool}中的 {used} 个，达到单个用户的份额。其他人占用 {others} 个。请关闭一些，或稍后重试。',
  'host-pools.team-share':
    '{team}的份额已用完：占用此主机 {capacity} 个{pool}中的 {used} 个，主要使用者为 {users}。其他人占用 {others} 个。请关闭一些，或稍后重试。',
  'host-pools.team-work':
    '{team}的份额已用完：占用此主机 {capacity} 个{pool}中的 {used} 个。其他人占用 {others} 个。请稍后重试。',
  'host-pools.full': '此主机已没有可用的{pool}：已占用 {used} 个，主要使用者为 {users}。请稍后重试。',
  'host-pools.placement':
    '团队 {team} 占用此主机 {capacity} 个{pool}中的 {used} 个，其份额为 {share}。其他人占用 {others} 个',
  'host-pools.team': '团队 {team} ',
  'host-pools.no-team': '无团队用户',
  'host-pools.others': '其他用户',
  'host-pools.name-api-requests': 'API 连接',
  'host-pools.name-api-streams': 'API 流',
  'host-pools.name-log-streams': '日志流',
  'host-pools.name-access-log-streams': '访问日志流',
  'host-pools.name-shells': '终端',
  'host-pools.name-shell-tickets': '终端票据',
  'host-pools.name-shell-connections': '终端连接',
  'host-pools.name-ssh-connections': 'SSH 连接',
  'host-pools.name-port-forwards': '转发连接',
  'host-pools.name-database-dumps': '数据库转储和导入',
  'host-pools.name-file-transfers': '文件传输',
  'host-pools.name-commits': '镜像保存任务',
  'host-pools.name-registry-requests': '镜像仓库连接',
  'host-pools.name-registry-uploads': '镜像上传',
  'host-pools.name-blob-downloads': '镜像层下载',
  'host-pools.name-audit-searches': '审计日志搜索',
  'host-pools.name-volume-operations': '卷操作',
  'host-pools.name-build-uploads': '构建上传',
  'host-pools.name-snapshot-imports': '快照导入',
  'host-pools.name-dns-forwards': 'DNS 转发',
  'host-pools.name-dns-connections': 'DNS 连接',
  'host-pools.name-trigger-tasks': '构建触发任务',
  'host-pools.name-containers': '容器名额',
  'host-pools.name-ports': '发布端口',
  'host-pools.name-record-bytes': '主机记录字节',
  'host-pools.name-calls': '主机间调用',
  'host-pools.name-reservations': '预留',
  'host-pools.name-builds': '构建名额',
};

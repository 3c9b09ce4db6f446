import type { recovery as english } from '../../../../protocol/messages/recovery.ts';

export const recovery: Record<keyof typeof english, string> = {
  'recovery.duplicate':
    '{address} 上已有使用此主机身份的代理在运行。如果本机是克隆机，请删除 {dataDir} 并重新加入。如果本机是原主机，请停止另一个代理并删除 {path}。',
  'recovery.event-duplicate':
    '另一台机器使用了 {host} 的身份，其代理已拒绝启动。请删除克隆机上的数据目录，然后重新加入。',
  'recovery.store-damaged':
    '数据库 {path} 已损坏或丢失，且无法从其他成员恢复。{failures* } 请启动另一个成员或将 SHOAL_PEERS 设为其地址，然后重新启动此代理。',
  'recovery.store-damaged-alone':
    '数据库 {path} 已损坏或丢失，且没有其他成员。请从备份恢复，或删除数据目录并重新初始化。',
  'recovery.lost-writes': '{problem}如需改用剩余的记录启动，请删除 {marker}。记录已丢失的镜像和备份随后会被删除。',
  'recovery.peer-failed': '{addresses}：{reason}',
  'recovery.join-unreachable':
    '无法连接位于 {addresses} 的成员。请确认其代理正在运行，且防火墙允许到该端口的 TCP 连接。',
  'recovery.join-refused':
    '位于 {addresses} 的成员可以访问，但关闭了连接。令牌可能已用完或被撤销。请在成员上运行 "shoal token ls" 检查。',
  'recovery.expected-peers': '应为最多 {max} 个 ADDRESS 或 ADDRESS:PORT，以逗号分隔',
};

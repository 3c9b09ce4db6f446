import { language } from './text.ts';

const en = {
  skipped: 'Skipped',
  offline: 'It is offline',
  unsupported: 'install.sh has not set it up under systemd',
  'not-needed': 'It needs no reboot',
  details: 'Details',
  volume: 'Down until the host is back, because its volume is there',
  'no-host': 'Down until the host is back, because no other host can run it',
  move: 'Down while it moves to another host',
  noOutages: 'No app is expected to be down.',
  rebalance: 'The hosts may be unevenly loaded now. Review a rebalance',
  reboot: 'Reboot hosts',
  description:
    'One host at a time is drained, rebooted and uncordoned. The run stops at the first host that does not return.',
  review: 'Review the plan',
  upgradePackages: 'Upgrade packages with apt',
  moveVolumes: 'Move volumes, instead of letting their replicas wait',
  onlyIfNeeded: 'Reboot only hosts that need it',
  skipOffline: 'Go ahead although some members are offline',
};

const zh: typeof en = {
  skipped: '已跳过',
  offline: '已离线',
  unsupported: '未由 install.sh 安装在 systemd 之下',
  'not-needed': '无需重启',
  details: '详情',
  volume: '卷在该主机上，主机恢复前中断',
  'no-host': '没有其他主机可运行，主机恢复前中断',
  move: '迁移期间中断',
  noOutages: '预计没有应用中断。',
  rebalance: '主机负载可能不均。查看再平衡',
  reboot: '重启主机',
  description: '逐台排空、重启并恢复调度。遇到未能恢复的主机即停止。',
  review: '查看计划',
  upgradePackages: '使用 apt 升级软件包',
  moveVolumes: '迁移卷，而不是让其副本等待',
  onlyIfNeeded: '仅重启需要重启的主机',
  skipOffline: '即使有成员离线也继续',
};

/** Works like `t`, for rolling reboots, which are not part of the first load. */
export const rebootText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];

import type { alerts as english } from '../../../../protocol/messages/alerts.ts';

export const alerts: Record<keyof typeof english, string> = {
  'alerts.disk-full': '{host} 上 {path} 所在的磁盘已使用 {percent}%，剩余 {free}。请释放空间或扩容磁盘',
  'alerts.disk-surging': '{host} 上 {path} 所在的磁盘将在约 {minutes} 分钟后写满，剩余 {free}',
  'alerts.inodes-surging': '{host} 上 {path} 所在的磁盘将在约 {minutes} 分钟后耗尽 inode。请找出创建大量文件的应用',
  'alerts.inodes-full': '{host} 上 {path} 所在的磁盘已使用 {percent}% 的 inode。请删除不再需要的小文件',
  'alerts.disk-filling': '{host} 上 {path} 所在的磁盘将在约 {hours} 小时后写满，剩余 {free}',
  'alerts.inodes-filling': '{host} 上 {path} 所在的磁盘将在约 {hours} 小时后耗尽 inode。请找出创建大量文件的应用',
  'alerts.host-memory': '主机 {host} 已使用 {percent}% 的内存，内核可能终止进程。请迁移或限制占用最多的应用',
  'alerts.crash-loop': '应用 {app} 在 {host} 上反复崩溃：10 分钟内 {count} 次（{reason}）',
  'alerts.sidecar-exited': '边车容器已退出',
  'alerts.unhealthy': '健康检查失败',
  'alerts.out-of-memory': '应用 {app} 在 {host} 上因内存不足被终止',
  'alerts.app-memory': '应用 {app} 在 {host} 上已使用内存上限 {limit} 的 {percent}%，达到 100% 时将被终止',
  'alerts.route-errors': '路由 {route} 有 {percent}% 的请求失败',
  'alerts.clock': '主机 {host} 的时钟不正确：{reason}',
  'alerts.upgrade-paused': '网格升级已停止：{reason}',
  'alerts.overdue': '{operation} 已使应用停止 10 分钟且没有进展',
};

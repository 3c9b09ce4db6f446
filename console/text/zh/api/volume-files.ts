export const volumeFiles = {
  'volume-files.not-found': 'Docker 卷“{volume}”在此主机上不存在，或不是本地目录。',
  'volume-files.program-missing': '复制卷需要 {program}，但它尚未安装。请在该主机上重新运行 install.sh。',
  'volume-files.too-large': '该卷需要 {size}，但目标磁盘仅剩 {free}。请释放空间或选择其他主机。',
  'volume-files.disk-full': '复制卷时磁盘已满。请释放空间或选择其他主机。',
  'volume-files.no-room-to-start':
    '磁盘已完全写满，即使复制到其他主机也需要约 25 MiB 空间。请删除或缩小某个文件（例如通过 shoal exec），或扩大磁盘，然后重试。',
  'volume-files.copy-too-large':
    '该卷的临时副本需要 {size}。磁盘剩余 {free}，其中 {reserve} 为应用保留。请释放其主机上的空间。',
  'volume-files.copy-no-space': '磁盘即将写满，因此已删除该卷的临时副本。请释放其主机上的空间。',
  'volume-files.bad-archive': '归档已损坏或不安全：{reason}',
  'volume-files.failed': '无法读写卷中的文件：{reason}',
  'volume-files.cancelled': '卷的复制已中断。',
  'volume-files.bad-ticket': '目标主机返回了无效的响应。请检查两台主机的版本是否相同。',
  'volume-files.listen-failed': '无法监听卷传输（{reason}）。请将 SHOAL_VOLUMES_LISTEN 设为空闲端口。',
  'volume-files.unreachable': '无法连接目标主机 {address}（{reason}）。请在主机之间放行 TCP 端口 {port}。',
  'volume-files.connection-lost': '与目标主机的连接已断开。请检查该主机后重试。',
} as const;

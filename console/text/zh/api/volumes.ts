export const volumes = {
  'volumes.not-found': '卷“{volume}”不存在。',
  'volumes.busy': '卷“{volume}”上的操作 {id} 仍在运行。请等待或取消该操作。',
  'volumes.is-nfs': '卷“{volume}”位于 NFS 服务器上。请在该服务器上复制和备份数据。',
} as const;

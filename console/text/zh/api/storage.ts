import type { storage as english } from '../../../../protocol/messages/storage.ts';

export const storage: Record<keyof typeof english, string> = {
  'storage.unreachable': '{resource}：无法连接服务器（{reason}）。',
  'storage.no-tls': '{resource}：服务器未使用 TLS。如确属预期，请让端点以 http:// 开头。',
  'storage.status': '{resource}：服务器返回 HTTP {status}。',
  'storage.status-with-code': '{resource}：服务器返回 HTTP {status}（{code}）。',
  'storage.invalid-response': '{resource}：该响应不是 S3 服务器的响应。',
  'storage.invalid-endpoint': '端点 {endpoint} 不是此存储桶的有效 URL。',
  'storage.check-failed':
    '无法使用该存储桶：{reason} 请检查端点、名称和区域，并确认密钥可以列出、读取、写入和删除对象。',
  'storage.buckets-forgotten': '已丢弃以前的镜像存储桶',
  'storage.bucket-released': '不再需要存储桶 {location}，可以删除其中的对象',
  'storage.no-bucket': '尚未设置存储桶。请用“shoal setting set image-bucket”设置。',
  'storage.no-previous-bucket': '没有以前的存储桶。',
  'storage.too-many-buckets': '仍在复制 {max} 个以前的存储桶。请等到“shoal image df”不再列出它们。',
  'storage.bucket-down':
    '镜像存储桶无法使用：{reason} 有 {count} 个 blob 等待上传。在其恢复之前，主机会保留各自的副本。',
  'storage.previous-bucket-down': '以前的镜像存储桶无法使用：{reason} 还有 {count} 个 blob 尚未从中复制。',
  'storage.bucket-inherited':
    '镜像存储桶属于恢复来源的网格，因此只会被读取。请重新运行“shoal setting set image-bucket”。',
  'storage.objects-damaged':
    '镜像存储桶中有 {count} 个对象损坏或丢失。主机会修复其仍持有的对象；其余的请重新推送镜像。',
  'storage.object-corrupt':
    '存储桶中 blob {digest} 的对象已损坏，不会被使用。除非仍有主机持有该 blob，否则请重新推送镜像。',
  'storage.object-missing': '存储桶中缺少 blob {digest} 的对象。除非仍有主机持有该 blob，否则请重新推送镜像。',
  'storage.object-repaired': '存储桶中 blob {digest} 的对象已恢复完好',
  'storage.blob-not-read': '没有主机持有 blob {digest}，存储桶也未能提供。网格管理员可用“shoal image df”查看原因。',
  'storage.objects-intact': '已校验存储桶中的 {count} 个对象',
  'storage.objects-repairable': '存储桶的 {total} 个对象中有 {count} 个损坏或丢失，将重新上传：{digests}',
  'storage.objects-lost': '存储桶中的这些对象损坏或丢失，且没有主机持有。请重新推送其镜像：{digests}',
  'storage.target-check-failed': '目标不接受推送：{reason} 请检查其地址和登录凭据。',
  'storage.target-private': '目标使用私有地址。只有网格管理员可以设置这样的目标。',
  'storage.target-refused': '{resource}：镜像仓库返回 HTTP {status}（{code}）。',
  'storage.target-changed-digest': '{resource}：镜像仓库以不同的摘要保存了清单。',
  'storage.invalid-target': '{name} 不是仓库名称。请通过 URL 单独给出镜像仓库。',
  'storage.replication-set': '仓库 {repository} 现在会复制到 {target}',
  'storage.replication-deleted': '仓库 {repository} 不再复制',
  'storage.replication-not-found': '仓库 {repository} 未设置复制。',
  'storage.replication-of-cache': '{repository} 是上游镜像仓库的缓存。只有推送的仓库可以复制。',
  'storage.replication-failed': '无法复制 {repository}:{tag}：{reason}',
  'storage.owner-changed': '仓库的所有者已变更，复制已停止。请用“shoal image set --replicate-to”重新设置目标。',
};

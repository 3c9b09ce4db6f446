import type { files as english } from '../../../../protocol/messages/files.ts';

export const files: Record<keyof typeof english, string> = {
  'files.not-found': '{path}：文件或目录不存在。',
  'files.denied': '{path}：权限不足。请改用容器中的其他用户，例如 root。',
  'files.failed': '无法访问 {path}：{reason}。',
  'files.exists': '{path} 已存在。',
  'files.not-a-directory': '{path} 不是目录。请选择其他目标位置。',
  'files.shrank': '{path} 在复制过程中变短了。请重试。',
  'files.bad-path': '路径不能超过 4096 个字符，也不能包含换行符。',
  'files.bad-archive': '归档不完整，或不是 .tar.gz 文件。',
  'files.bad-entry': '无法解包 {name}。只允许目标位置之内的文件、目录和符号链接。',
  'files.too-many-entries': '{path} 中的条目过多。请先在容器中用 tar 打包。',
  'files.too-many-open': '打开的文件和目录过多。请先关闭一部分。',
  'files.timeout': '访问 {path} 超时。请检查容器及其卷。',
  'files.interrupted': '传输已中断。请确认容器正在运行，然后重试。',
  'files.download-failed': '下载不完整：连接已关闭，或某个文件已变化、名称不受支持。请重试。',
  'files.no-tools': '无法在容器中运行文件工具。请确认用户存在，且镜像包含 /bin/sh 以及 BusyBox 或 coreutils。',
  'files.not-running': '{container} 未在运行。请先启动它。',
  'files.revoked': '你对此容器的访问权限已被撤销。',
  'files.bad-image': '镜像必须是不含仓库主机名的 REPOSITORY[:TAG]，例如 shop/web:debug。',
  'files.config-too-large': '镜像配置超过了 1 MiB 的上限。',
  'files.commit-timeout': '导出已超过一小时。请删除容器中的大文件后重试。',
};

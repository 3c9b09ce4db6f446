import type { ssh as english } from '../../../../protocol/messages/ssh.ts';

export const ssh: Record<keyof typeof english, string> = {
  'ssh.key-added': '已添加 SSH 密钥 {id}（{fingerprint}）',
  'ssh.key-revoked': 'SSH 密钥 {id} 已吊销',
  'ssh.host-key-rotated': 'SSH 主机密钥已更换',
  'ssh.key-exists': '此 SSH 密钥已注册。请先吊销它，或使用其他密钥。',
  'ssh.too-many-keys': '你已有 {max} 个 SSH 密钥，已达上限。请先吊销一个。',
  'ssh.key-not-found': 'SSH 密钥 {id} 不存在。',
  'ssh.key-invalid':
    '应为一个 OpenSSH 公钥，例如 ~/.ssh/id_ed25519.pub 的内容。请使用 Ed25519、ECDSA 或至少 {bits} 位的 RSA。',
  'ssh.host-key-not-ready': 'SSH 主机密钥尚未同步到此成员。请重试。',
  'ssh.listen-failed': '无法启动 SSH 服务器：{reason}。请将 SHOAL_SSH_LISTEN 设为其他地址或 "off"。',
  'ssh.access-changed': '你的访问权限已被吊销或更改。请重新连接。',
  'ssh.target-not-found':
    '没有与“{target}”匹配的运行中容器。请使用 STACK/APP/REPLICA、STACK.APP.REPLICA 或 shoal ps 中的名称。',
  'ssh.request-invalid': '边车名称无效，或命令过长。请通过标准输入发送长脚本。',
  'ssh.shell-lost': '与容器的连接已断开。请重新连接。',
  'ssh.own-ports-only': '只能转发容器自身的端口。请使用 localhost 作为目标。',
  'ssh.port-closed': '无法连接到 {container} 的端口 {port}。请检查应用是否监听该端口。',
};

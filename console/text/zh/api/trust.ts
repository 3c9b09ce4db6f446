import type { trust as english } from '../../../../protocol/messages/trust.ts';

export const trust: Record<keyof typeof english, string> = {
  'trust.host-not-local': '明文 HTTP 仅可通过 localhost 及 .localhost 下的名称访问。其他名称请使用 HTTPS。',
  'trust.cross-origin': '不允许来自其他来源页面的请求。',
  'trust.expected-loopback': '应为 127.0.0.1:7420 之类的回环地址。其他机器请使用 HTTPS，参见 SHOAL_HTTPS_LISTEN',
  'trust.listen-failed': '无法启动 HTTPS 服务器：{reason}。请将 SHOAL_HTTPS_LISTEN 设为其他地址或 "off"。',
  'trust.ca-replaced': '网格的 CA 已更换。客户端需要信任新的 CA',
  'trust.key-missing': '此主机尚未收到新的网格密钥。请重试，或查看 "shoal mesh key show"。',
  'trust.key-not-shared': '没有其他成员能够保存新的网格密钥。请查看 "shoal host ls" 后重试。',
  'trust.key-rotated': '网格密钥已轮换',
  'trust.key-rotated-again': '正在再次轮换网格密钥，因为被驱逐的主机可能在网络分区期间收到了该密钥',
  'trust.too-many-keys': '网格密钥最多只能轮换 {max} 次。',
  'trust.key-rotation-started': '已开始轮换网格密钥',
  'trust.waiting-for-key': '正在等待持有新密钥的成员',
  'trust.records-left': '剩余 {count} 条记录',
  'trust.records-pending':
    '仍在使用旧密钥的记录：{count} 条。待两个成员持有该密钥且相关操作结束后，Shoal 会重新加密它们。',
  'trust.hosts-pending': '以下成员将在恢复后收到密钥：{hosts}',
};

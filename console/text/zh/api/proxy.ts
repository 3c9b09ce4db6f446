import type { proxy as english } from '../../../../protocol/messages/proxy.ts';

export const proxy: Record<keyof typeof english, string> = {
  'proxy.unavailable': '此主机上的入口代理不可用：{reason}。请运行 `systemctl status shoal-ingress` 检查。',
  'proxy.no-stream-module':
    '其 nginx 缺少 stream 模块，因此无法提供 TLS 路由。请在该主机上运行 `apt-get install libnginx-mod-stream`。',
  'proxy.state-too-large': '路由和证书超出了入口代理可接受的 {limitMib} MiB。请删除不再需要的路由和证书。',
};

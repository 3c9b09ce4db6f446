import type { terminal as english } from '../../../../protocol/messages/terminal.ts';

export const terminal: Record<keyof typeof english, string> = {
  'terminal.shell-opened': '在 {container} 中打开了终端：{command}',
  'terminal.shell-joined': '加入了 {owner} 在 {container} 中的终端',
  'terminal.shell-ended': '{container} 中的终端已结束，退出码 {exitCode}',
  'terminal.container-not-running': '{container} 未在运行（阶段：{phase}），无法打开终端。',
  'terminal.too-many-viewers': '该终端已有 {max} 个观看者，已达上限。',
  'terminal.agent-stopping': '{host} 上的代理正在停止，无法打开终端。',
  'terminal.shell-not-found': '{host} 上已没有这个终端。请打开新的终端。',
  'terminal.ticket-invalid': '票据无效。票据只能在 {seconds} 秒内使用一次。请重新申请。',
  'terminal.token-revoked': 'API 令牌已被吊销。',
  'terminal.upgrade-required': '此端点需要 WebSocket 连接。',
  'terminal.container-removed': '容器 {container} 已被移除。',
  'terminal.container-exited': '容器 {container} 已退出，退出码 {exitCode}。',
  'terminal.engine-unavailable': '{container} 所在主机上的 Docker 没有响应。',
  'terminal.read-failed': '发生意外错误，无法读取终端的输出。',
  'terminal.frame-invalid': '客户端发送了无效的终端帧。',
  'terminal.frame-too-large': '客户端发送的终端帧过大。',
  'terminal.input-overflow': '客户端发送输入的速度超过了进程的读取速度。',
};

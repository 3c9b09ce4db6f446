import type { health as english } from '../../../../protocol/messages/health.ts';

export const health: Record<keyof typeof english, string> = {
  'health.waiting-for-port': '正在等待路由使用的端口 {port}。{listening}',
  'health.port-never-opened': '端口 {port} 在 {seconds} 秒内未接受连接。{listening}。请更正路由的端口，或删除该路由',
  'health.port-changed':
    '此次部署更改了端口，而端口 {port} 已持续 {seconds} 秒未开放。{listening}。请让应用与其路由使用同一端口',
  'health.port-closed': '{app} 的路由 {route} 指向端口 {port}，该端口尚未接受连接。{listening}',
  'health.listens-on': '容器监听的端口：{ports}',
  'health.listens-on-loopback': '容器监听端口 {ports}，但只监听 127.0.0.1。请让它监听 0.0.0.0',
  'health.listens-on-nothing': '容器没有监听任何端口',
  'health.still-starting': '应用可能仍在启动',
  'health.listening-unknown': '无法得知容器监听的端口',
  'health.route-failing': '{app} 的路由 {route} 在 {hosts} 上的大多数请求失败。{reason}',
  'health.status': '响应的状态码为 5xx',
  'health.refused': '端口 {port} 拒绝连接',
  'health.refused-listening': '端口 {port} 拒绝连接。{listening}',
  'health.connect-timeout': '连接端口 {port} 超时',
  'health.timeout': '应用未及时在端口 {port} 上响应',
  'health.closed': '应用在端口 {port} 上关闭连接，没有返回 HTTP 响应',
  'health.interim-response': '应用发送了代理无法转发的临时响应，例如 103 Early Hints',
  'health.no-replica': '没有可用的副本',
  'health.auth-unavailable': '用于验证请求的应用或密钥不可用',
  'health.not-loaded': '代理无法加载该路由',
  'health.proxy-out-of-date': '{host} 上的代理不是最新状态，发往该主机的请求可能失败。{reason}',
  'health.more-proxies-out-of-date': '另有 {count} 个代理不是最新状态。查看列表：shoal route hosts',
};

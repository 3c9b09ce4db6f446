import { language } from './text.ts';

const texts = {
  title: { en: 'Floating addresses', zh: '浮动地址' },
  about: {
    en: 'A floating address on the LAN moves to another host when its holder fails. Most clouds do not pass such addresses.',
    zh: '局域网中的浮动地址会在持有它的主机故障时转移到另一台主机。大多数云平台不支持这类地址。',
  },
  range: { en: 'Address range', zh: '地址范围' },
  rangeHint: {
    en: 'Unused addresses outside the DHCP range. Leave empty to remove the range',
    zh: 'DHCP 范围之外的空闲地址。留空则删除地址范围',
  },
  selector: { en: 'Hosts that may hold them', zh: '可持有地址的主机' },
  selectorHint: { en: 'Leave empty for all hosts on the LAN', zh: '留空则为局域网内的所有主机' },
  take: { en: 'Take an address', zh: '获取地址' },
  target: { en: 'Leads to', zh: '指向' },
  addressHint: { en: 'Leave empty to let Shoal choose', zh: '留空则由 Shoal 选择' },
  ports: { en: 'Ports', zh: '端口' },
  allRoutes: { en: 'All routes', zh: '所有路由' },
  holder: { en: 'Holder', zh: '持有主机' },
  release: { en: 'Release the floating address', zh: '释放浮动地址' },
  releaseHint: {
    en: 'Its clients get no response, and another app can take it.',
    zh: '其客户端将得不到响应，其他应用可以获取该地址。',
  },
  held: { en: 'held', zh: '已持有' },
  unheld: { en: 'no holder', zh: '无持有者' },
  duplicate: { en: 'several holders', zh: '多个持有者' },
  unknown: { en: 'unknown', zh: '未知' },
  conflict: { en: 'conflict', zh: '冲突' },
};

/** Works like `t`, for the messages of floating addresses. */
export const floatingText = (key: keyof typeof texts): string => texts[key][language.value];

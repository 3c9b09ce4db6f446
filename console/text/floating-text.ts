import { language } from './text.ts';

const texts = {
  title: { en: 'Floating addresses', zh: '浮动地址' },
  none: { en: 'No address is in use', zh: '没有正在使用的地址' },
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

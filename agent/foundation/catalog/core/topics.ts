/** Coarse categories of change. A watcher reloads what it shows of a topic when the topic is announced. */
export const topics = [
  'hosts',
  'containers',
  'apps',
  'builds',
  'operations',
  'events',
  'members',
  'images',
  'volumes',
] as const;

export type Topic = (typeof topics)[number];

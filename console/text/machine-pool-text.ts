import { language } from './text.ts';

const texts = {
  create: { en: 'Create a pool', zh: '创建机器池' },
  none: { en: 'No pools yet', zh: '还没有机器池' },
  about: {
    en: 'A pool creates cloud machines when replicas fit on no host, and deletes them when they are no longer needed. They join as workers.',
    zh: '当副本在任何主机上都放不下时，机器池会创建云主机，并在不再需要时将其删除。它们以工作主机的身份加入。',
  },
  name: { en: 'Name', zh: '名称' },
  driver: { en: 'Driver', zh: '驱动' },
  settings: { en: 'Settings', zh: '设置' },
  settingsHint: { en: 'Such as image or location', zh: '例如 image 或 location' },
  credentials: { en: 'Credentials', zh: '凭据' },
  credentialsHint: {
    en: 'Such as HCLOUD_TOKEN. Leave empty to keep the current ones',
    zh: '例如 HCLOUD_TOKEN。留空则保留当前凭据',
  },
  min: { en: 'Minimum of machines', zh: '最少机器数' },
  max: { en: 'Maximum of machines', zh: '最多机器数' },
  memory: { en: 'Memory of one machine', zh: '每台机器的内存' },
  cpu: { en: 'Cores of one machine', zh: '每台机器的核数' },
  arch: { en: 'Architecture', zh: '架构' },
  labels: { en: 'Labels', zh: '标签' },
  zone: { en: 'Zone', zh: '可用区' },
  cluster: { en: 'Cluster', zh: '集群' },
  price: { en: 'Price per hour', zh: '每小时价格' },
  priceHint: { en: 'The usage report divides it between the replicas', zh: '用量报告会把它分摊给各副本' },
  idle: { en: 'Delete an unneeded machine after', zh: '机器闲置多久后删除' },
  joinTimeout: { en: 'Time for a new machine to join', zh: '新机器的加入时限' },
  machine: { en: 'Machine', zh: '机器' },
  providerId: { en: "Provider's ID", zh: '云服务商 ID' },
  keptFor: { en: 'Kept for', zh: '保留原因' },
  booting: { en: 'booting', zh: '启动中' },
  joined: { en: 'joined', zh: '已加入' },
  draining: { en: 'draining', zh: '排空中' },
  deleting: { en: 'deleting', zh: '删除中' },
  deleteHint: {
    en: 'Its machines are drained and deleted first. A machine with a volume, a job or replicas that fit nowhere else stays.',
    zh: '会先排空并删除其机器。带有卷、任务或无处可去的副本的机器会保留。',
  },
};

/** Works like `t`, for the messages of machine pools and of the prices of hosts. */
export const machineText = (key: keyof typeof texts): string => texts[key][language.value];

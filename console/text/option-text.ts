import { containerOptions, type OptionName } from '../../protocol/workloads/container-options.ts';
import { language } from './text.ts';

const zh: Readonly<Record<OptionName, string>> = {
  user: '用户',
  groupAdd: '附加用户组',
  workdir: '工作目录',
  hostname: '容器主机名',
  domainname: '容器域名',
  extraHosts: '额外的 hosts 条目',
  dns: 'DNS 服务器',
  dnsSearch: 'DNS 搜索域',
  dnsOptions: 'DNS 选项',
  binds: '绑定挂载',
  tmpfs: 'tmpfs 挂载',
  shmSizeBytes: '/dev/shm 大小',
  readOnly: '只读根文件系统',
  ulimits: '资源限制',
  pidsLimit: '进程数上限',
  memorySwap: '内存与交换空间总上限',
  cpuShares: 'CPU 权重',
  cpusetCpus: '可用的 CPU',
  sysctls: '内核参数',
  capAdd: '添加的能力',
  capDrop: '移除的能力',
  securityOpt: '安全选项',
  devices: '设备',
  gpus: 'GPU 设备',
  runtime: 'OCI 运行时',
  privileged: '特权模式',
  pid: 'PID 命名空间',
  ipc: 'IPC 命名空间',
  tty: '终端 (TTY)',
  interactive: '保持标准输入打开',
};

/** Returns the label of a container option in the selected language. */
export const optionText = (name: OptionName): string =>
  ({ en: containerOptions[name].label, zh: zh[name] })[language.value];

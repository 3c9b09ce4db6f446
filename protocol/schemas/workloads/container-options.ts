import Type from 'typebox';

const ENTRIES_MAX = 64;

const text = (description: string, options: object = {}) =>
  Type.Optional(Type.String({ pattern: '^[^\\u0000]*$', minLength: 1, maxLength: 1_024, description, ...options }));
const list = (description: string) =>
  Type.Optional(
    Type.Array(Type.String({ pattern: '^[^\\u0000]*$', maxLength: 2_048 }), { maxItems: ENTRIES_MAX, description }),
  );
const toggle = (description: string) => Type.Optional(Type.Boolean({ description }));

/** The spec fields that mirror flags of `docker run`. Text is in Docker's notation, which `optionFormats` checks. */
export const ContainerOptions = Type.Object({
  user: text('User to run as'),
  groupAdd: list('Additional group of the user'),
  workdir: text('Working directory'),
  hostname: text('Host name inside the container'),
  domainname: text('Domain name inside the container'),
  extraHosts: list('Entry for /etc/hosts'),
  dns: list("DNS server for external names, instead of the host's"),
  dnsSearch: list("DNS search domain, instead of the host's"),
  dnsOptions: list('Option for /etc/resolv.conf'),
  binds: list('Host path to mount'),
  tmpfs: list('In-memory file system to mount'),
  shmSizeBytes: Type.Optional(Type.Integer({ minimum: 1, maximum: 2 ** 40, description: 'Size of /dev/shm' })),
  readOnly: toggle('Mount the root file system read-only'),
  ulimits: list('Resource limit'),
  pidsLimit: Type.Optional(
    Type.Integer({
      minimum: 2,
      maximum: 4_194_304,
      description: 'Maximum number of processes and threads (default: 4096)',
    }),
  ),
  memorySwap: text('Limit of memory plus swap, if the container has a memory limit'),
  cpuShares: Type.Optional(Type.Integer({ minimum: 2, maximum: 262_144, description: 'Relative CPU weight' })),
  cpusetCpus: text('CPUs to run on'),
  sysctls: list('Namespaced kernel parameter'),
  capAdd: list('Linux capability to add'),
  capDrop: list('Linux capability to drop'),
  securityOpt: list('Security option'),
  devices: list('Host device to add'),
  gpus: text('GPUs to add'),
  runtime: text('OCI runtime to use'),
  privileged: toggle('Give the container all capabilities and devices'),
  pid: text('PID namespace to use'),
  ipc: text('IPC namespace to use'),
  tty: toggle('Allocate a terminal'),
  interactive: toggle('Keep stdin open'),
});
export type ContainerOptions = Type.Static<typeof ContainerOptions>;

import Type from 'typebox';
import { Bytes } from './common.ts';

/** Size limits of a host inventory. They keep it to a few KiB, because it is sent with every update of the host record. */
export const inventoryLimits = { textLength: 80, disks: 24, interfaces: 16 } as const;

const Text = Type.String({ maxLength: inventoryLimits.textLength, description: 'Empty when unknown' });
const Count = Type.Integer({ minimum: 0 });

/** The hardware and operating system of a host. It holds no usage figures, so it changes only when the machine does. */
export const HostInventory = Type.Object(
  {
    cpu: Type.Optional(Type.Object({ model: Text, sockets: Count, cores: Count, threads: Count })),
    memory: Type.Optional(Type.Object({ totalBytes: Bytes, swapBytes: Bytes })),
    os: Type.Optional(Type.Object({ name: Text, release: Text, kernel: Text })),
    system: Type.Optional(
      Type.Object({ manufacturer: Text, model: Text, isVirtual: Type.Boolean(), hypervisor: Text }),
    ),
    disks: Type.Optional(
      Type.Array(Type.Object({ name: Text, model: Text, sizeBytes: Bytes }), { maxItems: inventoryLimits.disks }),
    ),
    interfaces: Type.Optional(
      Type.Array(
        Type.Object({
          name: Text,
          mac: Text,
          ipv4: Text,
          mtu: Count,
          speedMbps: Type.Optional(Type.Integer({ minimum: 1, description: 'Link speed of a wired interface' })),
        }),
        { maxItems: inventoryLimits.interfaces },
      ),
    ),
  },
  {
    $id: 'HostInventory',
    description:
      'The hardware and operating system of a host. Sections that the agent could not read are omitted. Not included in lists of hosts.',
  },
);
export type HostInventory = Type.Static<typeof HostInventory>;

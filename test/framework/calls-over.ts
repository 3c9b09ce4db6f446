import { FakeClock } from '../../agent/foundation/lib/clock-fake.ts';
import { Calls, type CallsDeps } from '../../agent/foundation/mesh/calls.ts';
import type { HostId } from '../../protocol/ids.ts';

const unexpected = () => Promise.reject(new Error('the test expects no call to another host'));

/** Creates the calls of one host over a scripted transport. By default, the host can call only itself. */
export const callsOver = (transport: Partial<CallsDeps['transport']> = {}): Calls =>
  new Calls({
    transport: {
      hostId: 'self' as HostId,
      handle() {},
      handleStream() {},
      call: unexpected,
      openStream: unexpected,
      ...transport,
    },
    clock: new FakeClock(),
    hostName: (hostId) => hostId,
    watchHostLoss: () => () => {},
  });

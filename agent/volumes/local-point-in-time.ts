import type { VolumesContext } from './context.ts';
import type { LocalCopies } from './local-copies.ts';
import type { FrozenVolume, PointInTime } from './point-in-time.ts';

/** Copies volumes to temporary Docker volumes. It does not pause their writers yet. */
export function localPointInTime(context: VolumesContext, copies: LocalCopies): PointInTime {
  const { engine, volumeFiles, clock, stopped } = context;
  return {
    whilePaused: (_volumes, work, signal) => work(signal),
    async take(refs, _options, signal) {
      await using stack = new AsyncDisposableStack();
      const takenAt = new Date(clock.nowMs()).toISOString();
      const volumes: FrozenVolume[] = [];
      for (const { group, name } of refs) {
        const source = await copies.current(group, name, signal);
        const { dockerName } = await copies.create(group, name, signal);
        stack.defer(async () => void (await engine.removeVolume(dockerName, stopped)));
        await volumeFiles.extract(dockerName, volumeFiles.archive(source.dockerName, signal), signal);
        volumes.push({
          group,
          name,
          copyId: source.id,
          dockerName,
          ...(await volumeFiles.measure(dockerName, signal)),
        });
      }
      const resources = stack.move();
      return { takenAt, pausedMs: 0, volumes, [Symbol.asyncDispose]: () => resources.disposeAsync() };
    },
  };
}

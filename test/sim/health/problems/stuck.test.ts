import { it } from 'vitest';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { alertsAre, MINUTE_MS } from '../notifications/alert-scenario.ts';

it('reports a rename that keeps its apps stopped', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    const { engine } = mesh.host(1);
    const stop = engine.stop.bind(engine);
    engine.stop = async (...args) => {
      await new Promise<void>((resolve) => mesh.clock.after(50 * MINUTE_MS, resolve));
      return stop(...args);
    };
    await begin(mesh, 1, { kind: 'stack.rename', stack: 'team', name: 'other' });
    await alertsAre(mesh, ['maintenance.stuck'], 12 * MINUTE_MS);
  }));

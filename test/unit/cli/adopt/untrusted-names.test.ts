import { expect, it } from 'vitest';
import { planProject } from '../../../../agent/cli/adopt/plan-project.ts';
import { projectsOf } from '../../../../agent/cli/adopt/projects.ts';
import { certificateNoticesOf } from '../../../../agent/cli/adopt/untrusted-names.ts';
import { diskFiles } from '../../../../agent/cli/disk-files.ts';
import { container, hostWith } from './docker-fixture.ts';

it('advises to set up ACME only if it is not set', () => {
  const labels = {
    'traefik.enable': 'true',
    'traefik.http.routers.shop.rule': 'Host(`shop.example.com`)',
    'traefik.http.services.shop.loadbalancer.server.port': '8000',
  };
  const host = hostWith([container('shop', { labels })]);
  const surroundings = { host, projects: projectsOf(host, diskFiles), adopted: [], routedNames: [] };
  const plan = planProject(surroundings, surroundings.projects[0] ?? expect.fail(), { stack: 'shop', routes: [] });
  const adviceOf = (hasAcme: boolean) => certificateNoticesOf(plan, surroundings, [], hasAcme)[0]?.detail;
  expect(adviceOf(false)).toContain('shoal setting set acme');
  expect(adviceOf(true)).toMatch(/^shop.example.com will have no trusted .* Shoal orders one after the switch$/);
});

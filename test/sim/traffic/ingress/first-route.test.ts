import { beforeAll, expect, it, vi } from 'vitest';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';

const { mesh, cli } = await startStackCli(2);
beforeAll(() => cli('deploy one/web --image test:1'));

it.each([
  'deploy one/web --image test:1 --route one.example.com:80',
  'route add one/web one.example.com:80',
  'stack deploy two --route web=two.example.com:80',
])('prints a URL only when every proxy listens: %s', async (line) => {
  const { proxy } = mesh.host(2);
  const apply = proxy.apply.bind(proxy);
  const isListening = () => proxy.state?.servesNames === true;
  for (const { id } of mesh.host(1).platform.ingress.routes({})) await cli(`route rm ${id} --yes`);
  await mesh.until('an idle proxy', () => !isListening());
  using _slow = vi.spyOn(proxy, 'apply').mockImplementation(async (state) => {
    if (state.servesNames && !isListening()) await new Promise<void>((resolve) => mesh.clock.after(8_000, resolve));
    return apply(state);
  });
  expect(await cli(line, { files: composeOf('') })).toContain('.example.com');
  expect(isListening()).toBe(true);
});

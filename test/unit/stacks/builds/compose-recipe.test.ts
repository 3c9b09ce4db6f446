import { expect, it } from 'vitest';
import { composeRecipe } from '../../../../agent/stacks/builds/source/compose-recipe.ts';

const recipeOf = (settings: object) =>
  composeRecipe({ service: 'web', image: 'shop/web', context: '/repo/web', args: {}, ...settings }, '/repo');

it('names a Dockerfile outside the context by its path in the repository', () => {
  expect(recipeOf({ dockerfile: '../docker/web' })).toEqual({
    type: 'dockerfile',
    context: 'web',
    repositoryDockerfile: 'docker/web',
    args: {},
  });
});

it.each([
  [{ context: '/repository' }, 'build.context is outside'],
  [{ context: 'https://example.com/a.git' }, 'build.context is outside'],
  [{ dockerfile: '../../etc/passwd' }, 'build.dockerfile is outside'],
  [{ network: 'host' }, 'do not support build.network'],
  [{ args: { 'a b': '' } }, 'build.args'],
])('refuses %j', (settings, reason) => {
  expect(() => recipeOf(settings)).toThrow(reason);
});
